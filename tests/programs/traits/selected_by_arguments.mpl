# Type arguments and interface arguments select the impl, in generic code too.
type Numbers = List<Int>

type Words = List<String>

type Same<T> = Map<T, T>

interface Describe do
  fn describe(self) -> String
  fn loud(self) -> String do
    self.describe() <> "!"
  end
end

impl Describe for Numbers do
  fn describe(self) = "sum ${List.sum(self)}"
end

impl Describe for Words do
  fn describe(self) = "text ${String.join(self, "")}"
end

impl Describe for Same do
  fn describe(self) = "size ${Map.size(self)}"
end

interface Handles<E> do
  fn handle(self, event :: E) -> String
  fn twice(self, event :: E) -> String do
    self.handle(event) <> self.handle(event)
  end
end

struct Audit do
  n :: Int
end

impl Handles<Int> for Audit do
  fn handle(self, event) = "(${event + 1})"
end

impl Handles<String> for Audit do
  fn handle(self, event) = "[" <> event <> "]"
end

impl From<Int> for Audit do
  fn from(n) = Audit { n: n }
end

impl From<String> for Audit do
  fn from(text) = Audit { n: String.length(text) }
end

struct Seed<T> do
  value :: T
end

type NumberSeed = Seed<Int>

type WordSeed = Seed<String>

impl Default for NumberSeed do
  fn default() = Seed { value: 7 }
end

impl Default for WordSeed do
  fn default() = Seed { value: "seven" }
end

# Each impl chooses the argument that `List` omits.
interface Items do
  fn items(self) -> List
end

impl Items for Int do
  fn items(self) -> List<Int> = [self]
end

impl Items for String do
  fn items(self) -> List<String> = [self]
end

fn first_item(x) = List.head(x.items())

fn description(x) = x.describe()

fn notify(handler, event) = handler.handle(event)

fn number(handler) = notify(handler, 1)

fn text(handler) = notify(handler, "a")

fn both(handler) = number(handler) <> text(handler)

fn repeat(handler, event) = handler.twice(event)

fn convert<T, S>(source :: S) -> T where T: From = T.from(source)

fn main() do
  let later = fn x -> description([x]) <> " " <> [x].describe() end
  println(
    "${description([1, 2])} ${description(["a"])} ${[3].loud()} ${["b"].loud()} ${later("c")}"
  )
  println("${description(%{1 => 2})} ${description(%{"a" => "b"})}")
  let audit :: Audit = convert(7)
  let other :: Audit = convert("abc")
  println("${audit.n} ${other.n} ${both(audit)} ${audit.twice("x")}")
  println("${repeat(audit, 1)} ${repeat(audit, "y")}")
  let seed :: Seed = default()
  println("${String.trim(seed.value)} ${first_item(1) + 1} ${first_item("a") <> "b"}")
end
