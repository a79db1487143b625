from Other import open

service Till do
  fn init() = 1

  call Total() :: Int do |n|
    (n, n)
  end
end

service Clock do
  fn init() = "noon"

  call Now() :: String do |now|
    (now, now)
  end
end

service Sweeper do
  cast Clear() do |n|
    0
  end

  receive do |n|
    () -> n
  end
end

struct Shop do
  till :: Pid<Till>
end

fn total(till) = Till.total(till)

actor clerk() do
  receive do
    till -> Till.total(till)
  end
end

fn main() do
  let (till, clock) = (Till.start(), Clock.start())
  Till.total(clock)
  Till.total(open())
  Till.total(Sweeper.start())
  Sweeper.clear(till)
  total(clock)
  clock
    |> Till.total()
  Till.total(clock, timeout: 100)
  Till.total([till, clock][0])
  Till.total([till].append(clock)[0])
  let _ = List.map([clock], Till.total)
  let either = if till == clock do
    till
  else
    clock
  end
  Till.total(either)
  send(spawn(clerk), clock)
  let _ = Shop { till: clock }
end
