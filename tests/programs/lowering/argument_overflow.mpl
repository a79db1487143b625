# Sums wrap at 64 bits however an argument reaches its parameter. Each function is also called with
# small numbers, which alone would suggest that overflow is impossible.
struct Box do
  value :: Int
end

interface Grow do
  fn grow(self, by :: Int) -> Int
end

impl Grow for Box do
  fn grow(self, by :: Int) -> Int do
    by + self.value
  end
end

fn k1(a :: Int, opts) -> Int = a + Map.size(opts)

fn k2(opts, a :: Int) -> Int = a + Map.size(opts)

fn k3(opts :: Map<String, Int>) -> Int = Map.get_or(opts, "x", 0) + 1

fn p1(a :: Int, b :: Int) -> Int = a + b

fn p2(a :: Int, b :: Int) -> Int = a + b

fn p3(a :: Int, b :: Int) -> Int = b + 1 + a - a

fn p4(a :: Int) -> Int = a + 1

fn m1(a :: Int) -> Int = a + 1

fn m2(a :: Int) -> Int = a + 1

fn m3(a :: Int) -> Int = a + 1

fn m4(a :: Int) -> Int = a + 1

fn m5(a :: Int, f) -> Int = f(a + 1)

fn j1(a :: Int) -> Int = a + 1

fn s1(a :: Int, home) do
  send(home, a + 1)
end

fn c1(a :: Int) -> Int = a + 1

fn d1(b :: Box) -> Int = b.value + 1

fn t1(b :: (Int, Int)) -> Int = case b do
  (x, _) -> x + 1
end

fn v1(a :: Int) -> Int = a + 1

fn l1(xs :: List<Int>) -> Int = List.head(xs) + 1

fn o1(x :: Int?) -> Int do
  case x do
    Some(n) -> n + 1
    None -> 0
  end
end

fn acc(n :: Int, total :: Int) -> Int do
  if n == 0 do
    total
  else
    acc(n - 1, total + 1)
  end
end

fn pipe_first(a :: Int, opts) -> Int = a + Map.size(opts)

fn gen<T>(a :: T, n :: Int) -> Int = n + 1

fn trailing(a :: Int, f) -> Int = a + f()

service Keep do
  fn init(n :: Int) -> Int do
    n
  end

  call more(by :: Int) :: Int do |state|
    (state, state + by)
  end
end

actor work(a :: Int, home) do
  send(home, a + 1)
end

fn main() do
  let top = 9223372036854775807
  println(
    "small ${k1(1, x: 1)} ${k2(%{"a" => 1}, 1)} ${k3(x: 1)} ${p1(1, 1)} ${p2(1, 1)} ${p3(1, 1)} ${p4(1)}"
  )
  println(
    "small ${m1(1)} ${m2(1)} ${m3(1)} ${m4(1)} ${m5(1, fn x -> x end)} ${j1(1)} ${c1(1)} ${d1(Box { value: 1 })}"
  )
  println(
    "small ${t1((1, 1))} ${v1(1)} ${l1([1])} ${o1(Some(1))} ${acc(3, 1)} ${pipe_first(1, x: 1)} ${gen(1, 1)} ${trailing(1, fn -> 1 end)}"
  )
  println("k1 ${k1(top, x: 1, y: 2)}")
  println("k2 ${k2(%{"a" => 1}, top)}")
  println("k3 ${k3(x: top, y: 2)}")
  println("p1 ${top |> p1(1)}")
  println("p2 ${1 |> p2(top)}")
  println("p3 ${top |2> p3(1)}")
  println("p4 ${top |> p4}")
  println("m1 ${List.map([top], m1)}")
  println("m2 ${[top] |> List.map(m2)}")
  println("m3 ${[top].map(m3)}")
  let g = m4
  println("m4 ${g(top)}")
  println("m5 ${m5(top, fn x -> x + 1 end)}")
  println("j1 ${Job.await(Job.async(fn -> j1(top) end))}")
  spawn(s1, top, self())
  receive do
    n -> println("s1 ${n}")
  end
  println("c1 ${(fn x -> c1(x) end)(top)}")
  println("d1 ${d1(Box { value: top })}")
  println("t1 ${t1((top, 1))}")
  println("v1 ${List.reduce([1, 2], top, fn (a, x) -> v1(a) end)}")
  println("l1 ${l1([top])}")
  println("o1 ${o1(Some(top))}")
  println("acc ${acc(3, top)}")
  println("pipe_first ${top |> pipe_first(x: 1, y: 2)}")
  println("gen ${gen("a", top)}")
  println("trailing ${trailing(top) do 1 end}")
  println("grow ${Box { value: 1 }.grow(top)}")
  let keep = Keep.start(top)
  println("keep ${Keep.more(keep, 1)}")
  spawn(work, top, self())
  receive do
    n -> println("work ${n}")
  end
end
