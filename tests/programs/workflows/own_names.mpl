# A program's own definitions take priority over the names that workflows add.
struct Running do
  count :: Int
end

type Light do
  Red
  NotFound(String)
  Cancelled
end

service Run do
  fn init() = 7

  call Get() :: Int do |n|
    (n, n)
  end
end

service Signal do
  fn init() = 8

  call Of() :: Int do |n|
    (n, n)
  end
end

struct Stream do
  width :: Int
end

fn of(width :: Int) -> Stream = Stream { width }

type Change do
  Reset
  Emitted(String, Int)
end

fn start(n :: Int) = n + 1

fn step(workflow) = workflow

fn total(run :: Pid<Run>, signal :: Pid<Signal>) = Run.get(run) + Signal.of(signal)

fn main() do
  let Completed = Running { count: 1 }
  println("${Completed.count} ${NotFound("a")} ${Cancelled == Red} ${step(start(1))}")
  println("${total(Run.start(), Signal.start())}")
  println("${of(3).width} ${Reset} ${Emitted("a", 1)}")
end
