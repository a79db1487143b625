# Each way to declare a watch and to call its client function.

type Event do
  Seen(List<String>)
end

@sharded service Room do
  fn init(_name :: String) -> List<Int> = []

  call Add(n :: Int) :: () do |items|
    (items.append(n), ())
  end

  watch Total(scale :: Int) :: Int do |items|
    items.sum() * scale
  end

  watch Title() :: String do
    "room ${Service.key()}"
  end

  # Only the `as:` in `main` determines the type of the presence.
  @stored("Guests") watch Visitors() do |_, names|
    for name in names do
      "${name}"
    end
  end
end

@entity service Tally do
  fn init() = 1

  watch Count do |n, _marks :: List<Int>|
    n
  end
end

@sharded service Lobby do
  fn init() = 5

  watch Size() do |n|
    n
  end
end

@entity service Report do
  fn init(_name :: String) = 0

  call Refresh() :: Int do |_|
    let count = Watch.get(Tally.count())
    (count, count)
  end

  watch Label() :: String do |count|
    "${Service.key()}: ${count}"
  end
end

let doubled = Room.total("red", 2)

fn main() do
  Room.add("red", 21)
  println("${Watch.get(doubled)} ${Watch.get(doubled, timeout: :infinity)}")
  let (total, count) = (Room.total, Tally.count)
  println("${total("red", 3).get()} ${count().get()}")
  let size = Lobby.size
  println("${Room.title("red").get()} ${Lobby.size().get()} ${size().get()}")
  Report.refresh("daily")
  println(Watch.get(Report.label("daily")))
  let watch = Room.visitors("red", as: (7, "ann"))
  watch.subscribe(Seen)
  receive do
    Seen(names) -> println("${names}")
  end
  watch.unsubscribe()
end
