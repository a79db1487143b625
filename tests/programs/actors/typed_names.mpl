# Typed names and groups work in a program that is not a node.

service Counter do
  fn init() = 0

  call Next() :: Int do |n|
    (n + 1, n + 1)
  end
end

service Tally do
  fn init() = 0

  call Total() :: Int do |n|
    (n, n)
  end

  receive do |n|
    more -> n + more
  end
end

struct Point do
  x :: Int
end

fn orders() -> Name<Int> = Name.of("orders")

fn prices(shop :: String) -> Group<(String, Int)> = Group.of("prices/${shop}")

fn counter() -> Name<Counter> = Name.of("service")

fn tally() -> Name<Tally> = Name.of("service")

fn topic<T>(text :: String) -> Group<T> = Group.of(text)

fn batches(text, item) do
  let group = topic(text)
  Group.publish(group, [item])
  group
end

fn find<T>(name :: Name<T>) -> Pid<T> = Name.whereis(name).unwrap()

actor ticker() do
  Group.join(prices("north"), self())
  receive do
    (item, cents) -> Name.whereis(orders()).map(fn desk -> send(desk, cents + item.length()) end)
  end
end

fn announce() = Group.publish(prices("north"), ("tea", 450))

fn wait_for_members(count :: Int) do
  while Group.members(prices("north")).length() != count do
    Timer.sleep(1)
  end
end

fn main() do
  println("${Name.whereis(orders())} ${Name.register(orders(), self())}")
  println("${Name.register(orders(), self()) == Err(Taken)}")
  spawn(ticker)
  wait_for_members(1)
  announce()
  receive do
    total -> println("${total + 0}")
  end
  wait_for_members(0)
  println("${Name.unregister(orders())} ${Name.whereis(orders())} ${Name.unregister(orders())}")

  let numbers = topic("numbers")
  Group.join(numbers, self())
  Group.join(numbers, self())
  Group.publish(topic("numbers"), "another type")
  Group.publish(numbers, 1)
  println("${Group.local(numbers) == [self()]}")
  Group.leave(numbers, self())
  Group.leave(numbers, self())
  Group.publish(numbers, 2)
  send(self(), 3)
  for _ in 0..2 do
    receive do
      n -> println("${n}")
    end
  end

  println("${[batches("a", Point { x: 1 })]} ${batches("b", (1, "c"))} ${counter()}")
  println("${numbers == Group.of("numbers")} ${prices("north") == prices("south")}")
  println("${Set.from_list([counter(), counter()]).size()}")

  println("${Name.register(Name.of("service"), Counter.start())}")
  println("${Name.register(tally(), Tally.start())}")
  println("${Counter.next(find(counter()))} ${Name.whereis(counter()).map(Counter.next)}")
  send(find(tally()), 5)
  println("${Tally.total(find(tally()))}")
end
