import Fees

struct Line do
  low :: Int
  high :: Int
  note :: String = "none"
end

struct Page<T> do
  items :: List<T>
end

type Status do
  Open(Line)
  Closed(Line)
  Void
end

struct Cart do
  page :: Page<Line>
  statuses :: List<Status>
  fee :: Fee?
end

struct Count do
  n :: Int
end

service Till do
  call Peek() :: Status do |n|
    (n, Void)
  end
end

@entity service Order do
  fn init(_key :: String) = Cart {
    page: Page { items: [] },
    statuses: [Void],
    fee: None
  }

  call Add(line :: Line) :: Status do |cart|
    let page = Page { items: List.append(cart.page.items, line) }
    (%{cart | page: page, fee: Some(Fee { cents: 3 })}, Open(line))
  end

  cast Mark(status :: Status) do |cart|
    %{cart | statuses: List.append(cart.statuses, status)}
  end

  cast Remind(status :: Status) do |cart|
    Order.mark(Service.key(), status, after: 3600000, timer: "reminder")
    cart
  end
end

@entity service Visits do
  fn init() = Count { n: 0 }

  cast Visit() do |count|
    Count { n: count.n + 1 }
  end
end

@entity service Tally do
  fn init() = Count { n: 0 }

  cast Set(n :: Int) do |_count|
    Count { n: n }
  end
end

fn payment() -> Signal<Status> = Signal.of("payment")

fn approval() -> Signal<Fee> = Signal.of("approval")

@step(concurrency: 2) fn charge(line :: Line) -> Status do
  println("charging")
  Closed(line)
end

@workflow fn checkout(line :: Line) -> List<Status> do
  let charged = charge(line)
  let added = Order.add("run", line)
  let _ = Workflow.receive(approval(), 3600000)
  let paid = Workflow.receive(payment(), 3600000)
  [charged, added, Option.unwrap_or(paid, Void)]
end

@workflow(cron: "0 0 29 2 *") fn report(_due :: DateTime) = ()

fn main() do
  let line = Line {
    low: 1,
    high: 2
  }
  let _ = Order.add("a", line, id: "first")
  Order.remind("a", Closed(line))
  Order.mark("a", Open(line), after: 3600000)
  Visits.visit()
  Tally.set(7)
  let run = Workflow.start("1", checkout, line)
  Workflow.signal(run, payment(), Open(line))
  while Result.map(Workflow.status(run), fn s -> s.state end) != Ok(Waiting) do
    Timer.sleep(5)
  end
  let name :: Name<Till> = Name.of("till")
  let group :: Group<Page<Status>> = Group.of("pages")
  println("${name} ${group}")
end
