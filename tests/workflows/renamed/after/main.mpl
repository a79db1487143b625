from Model import Item, Phase, Register, Sheet, Toll

@stored("Main.Cart")
struct Basket do
  @stored("page") sheet :: Sheet<Item>
  @stored("statuses") phases :: List<Phase>
  @stored("fee") toll :: Toll?
end

# This reuses the name of a type that has moved.
@stored("Main.Count")
struct Line do
  @stored("n") total :: Int
end

impl Display for Line do
  fn to_string(self) = "${self.total} visit"
end

@stored("Main.Order")
@entity service Purchase do
  fn init(_key :: String) = Basket {
    sheet: Sheet { rows: [] },
    phases: [Nothing],
    toll: None
  }

  @stored("Add") call Append(item :: Item) :: Phase do |basket|
    let sheet = Sheet { rows: List.append(basket.sheet.rows, item) }
    (%{basket | sheet: sheet, toll: Some(Toll { amount: 3 })}, Closed(item))
  end

  @stored("Mark") cast Remind(phase :: Phase) do |basket|
    %{basket | phases: List.append(basket.phases, phase)}
  end

  @stored("Remind") cast Mark(phase :: Phase) do |basket|
    Purchase.remind(Service.key(), phase, after: 3600000, timer: "reminder")
    basket
  end

  call Get() :: Basket do |basket|
    (basket, basket)
  end

  @stored("Crash") call Fail() :: Int do |_basket|
    panic("no")
  end
end

@entity("Main.Visits") service Hits do
  fn init() = Line { total: 0 }

  @stored("Visit") cast Hit() do |line|
    Line { total: line.total + 1 }
  end
end

@stored("Main.Tally")
@entity service Summary do
  fn init() = "empty"

  fn upgrade(old :: Line) = "${[old]}"

  call Get() :: String do |text|
    (text, text)
  end
end

fn payment() -> Signal<Phase> = Signal.of("payment")

fn approval() -> Signal<Toll> = Signal.of("approval")

@stored("Main.charge")
@step(concurrency: 2) fn bill(item :: Item) -> Phase do
  println("charging")
  Open(item)
end

@stored("Main.checkout")
@workflow fn buy(item :: Item) -> List<Phase> do
  let charged = bill(item)
  let added = Purchase.append("run", item)
  let _ = Workflow.receive(approval(), 3600000)
  let paid = Workflow.receive(payment(), 3600000)
  [charged, added, Option.unwrap_or(paid, Nothing)]
end

@stored("Main.report")
@workflow(cron: "0 0 29 2 *") fn summarize(_due :: DateTime) = ()

fn fill(item :: Item) do
  let _ = Purchase.append("a", item, id: "first")
  Purchase.mark("a", Open(item))
  Purchase.remind("a", Closed(item), after: 3600000)
  Hits.hit()
  let run = Workflow.start("1", buy, item)
  Workflow.signal(run, payment(), Closed(item))
  while Result.map(Workflow.status(run), fn s -> s.state end) != Ok(Waiting) do
    Timer.sleep(5)
  end
  let name :: Name<Register> = Name.of("till")
  let group :: Group<Sheet<Phase>> = Group.of("pages")
  println("${name} ${group}")
end

fn resume(item :: Item) do
  println(Purchase.append("a", item, id: "first").inspect())
  while List.length(Purchase.get("a").phases) < 3 do
    Timer.sleep(5)
  end
  println(Purchase.get("a").inspect())
  let run = Workflow.handle("1", buy)
  println(Workflow.await(run, 60000).inspect())
  println(Summary.get())
  let _ = Purchase.fail("a")
end

fn main() do
  let item = Item {
    high: 1,
    low: 2
  }
  if Env.get("RESUME", "") == "" do
    fill(item)
  else
    resume(item)
  end
end
