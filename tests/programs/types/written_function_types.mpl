# Function types, and `?` and `!` after parentheses, in every type position.
type Shape do
  Mapped((Int) -> Int, () ! String)
  Paired((Int, Int)?)
end

type Done = () ! String

interface Run do
  fn run(self, f: (Int) -> Int, rest :: List<(Int) -> Int>) -> (Int, Int) ! String
end

struct P do
  x :: Int
  f :: (Int) -> (Int) -> Int
end deriving()

impl Run for P do
  fn run(self, f, rest) -> (Int, Int) ! String = Ok((f(self.x), rest.length()))
end

service Jobs do
  fn init(f :: (Int) -> Int) -> Int do
    f(1)
  end

  call Apply(f :: () -> Int) :: (Int, String)? do |s|
    (s, Some((s, "a")))
  end
end

fn long(f :: (Int, String) -> Bool, x :: Int) -> (Int) -> Int do
  fn (n) -> n end
end

fn eq_like<T>(x :: T) -> (T) -> Bool where T: Eq do
  fn (y) -> x == y end
end

fn done() -> Done = Ok(())

fn guard(f :: (Int) -> Int, x) when x > 0 = f(x)
fn guard(_, _) = 0

actor worker(f :: (Int) -> Int) do
  println("${f(20)}")
end

fn main() do
  let p = P {
    x: 2,
    f: fn a -> fn b -> a + b end end
  }
  println("${p.run(fn n -> n * 2 end, [])} ${(p.f)(1)(2)} ${done()} ${eq_like(1)(1)}")
  println("${guard(fn x -> x + 1 end, 3)}")
  case Mapped(fn x -> x end, Ok(())) do
    Mapped(f, _) -> println("${f(9)}")
    Paired(_) -> ()
  end
  let j = Jobs.start(fn x -> x end)
  println("${Jobs.apply(j, fn -> 1 end)}")
  [1, 2].map() do |x :: Int|
    println("${x}")
  end
  spawn(worker, fn x -> x + 1 end)
end
