# Pids of services convert to and from `Pid` and `Pid<()>`, and can be stored together.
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

service Bell do
  call Ring() :: Int do |n|
    (n, 7)
  end
end

fn ring(bell :: Pid<Bell>) = Bell.ring(bell)

struct Shop do
  till :: Pid<Till>
  bell :: Pid<Bell>
  spare :: Pid<()>
end

fn pick(first :: Bool, till :: Pid<Till>, clock :: Pid<Clock>) -> Pid<()> do
  if first do
    till
  else
    clock
  end
end

fn main() do
  let (till, clock) = (Till.start(), Clock.start())
  let shop = Shop {
    till: till,
    bell: Bell.start(),
    spare: clock
  }
  println("${Till.total(shop.till)} ${Clock.now(shop.spare)} ${ring(shop.bell)}")
  let all :: List<Pid> = [till, clock]
  let named :: Map<String, Pid<()>> = Map.put(%{"till" => till}, "clock", clock)
  println("${Clock.now(all[1])} ${Clock.now(named.find("clock").unwrap())}")
  println(Clock.now(pick(false, till, clock)))
  println([clock, till].take(1).map(fn (pid :: Pid) -> Clock.now(pid) end).head())
  let pairs = [(1, Some(till))] <> [(2, Some(clock))]
  println("${till == clock} ${pairs.length()} ${(clock :: [till]).append(till).all(Process.alive)}")
end
