# Each `let` reports its evaluation to the module `lazy_probe`, which the test provides.
@python("lazy_probe.note", :here) fn note(name :: String) -> Int
@python("lazy_probe.note") fn note_in_thread(name :: String) -> Int
@python("lazy_payments.Card") type Card
@python("lazy_payments.Card", :here) fn card() -> Card

let key = Env.find("LAZY_KEY").expect("no key")

let base = note("base")

let (low, high) = (base + 1, note("bounds") + 10)

let _ = note("unnamed")

let model = note_in_thread("model")

let counter = Counter.start(note("counter"))

let step = note("step")

let scale = fn numbers -> List.sum(numbers) * high end

service Counter do
  fn init(start :: Int) = start

  call Next() :: Int do |n|
    (n + 1, n + 1)
  end

  call Model() :: Int do |n|
    (n, model)
  end
end

@entity service Total do
  call Seen() :: Int do |total|
    (total, note("handler"))
  end
end

pub struct Item do
  size :: Int
end deriving(Debug)

impl Eq for Item do
  fn eq(self, other) = self.size / step == other.size / step
end

interface Named do
  fn name(self) -> String
end

impl Named for Card do
  fn name(self) = "card"
end

impl Named for Int do
  fn name(self) = "number"
end

fn name_of<T>(value :: T) -> String where T: Named = value.name()

pub fn names() = [name_of(1), name_of(card())]

pub fn double(n :: Int) = 2 * n

pub fn secret(is_needed :: Bool) = if is_needed do
  key
else
  ""
end

pub fn scaled(n :: Int) = scale([n]) + low

pub fn step_size() = step

pub fn predict() = model

pub fn predict_in_service() = Counter.model(Counter.start(0))

pub fn next() = Counter.next(counter)

pub fn start_node() = Node.start("lazy@127.0.0.1:0", "")
