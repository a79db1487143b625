# `let (a, b) = …` in every position where it is allowed.
let (lo, hi) = (1, 10)

fn range() = (lo, hi)

let (x, (y, _)) = (1, ("two", 3.0))

let (single, _) = (5, 6)

let (f, g) = (fn n -> n + 1 end, fn n -> n * 2 end)

service Till do
  fn init(pair :: (Int, Int)) -> Int do
    let (a, b) = pair
    a + b
  end

  call Both(n :: Int) :: Int do |state|
    let (p, q) = (state, n)
    (p + q, state)
  end
end

actor worker(pair) do
  let (a, b) = pair
  receive do
    m -> do
      let (c, d) = m
      println("${a + b + c + d}")
    end
  end
end

fn last() do
  let (a, b) = (1, 2)
end

fn swap((a, b)) do
  let (a, b) = (b, a)
  (a, b)
end

fn generic(p) do
  let (a, b) = p
  (b, a)
end

fn main() do
  println("${range()} ${x} ${y} ${single} ${f(1)} ${g(4)}")
  let till = Till.start((1, 2))
  println("${Till.both(till, 4)}")
  println("${last()} ${swap((1, 2))} ${generic((1, "a"))} ${generic(("b", true))}")
  let (id, other) = (fn v -> v end, 1)
  println("${id(1)}")
  while true do
    let (a, b) = (1, 2)
    println("${a}${b}")
    break
  end
  let fs = for (a, b) in [(1, 2), (3, 4)] do
    fn -> a + b end
  end
  println("${fs.map(fn h -> h() end)}")
  let gs = for (a, (b, c)) in [(1, (2, 3)), (3, (4, 5))] do
    fn -> a + b + c end
  end
  println("${gs.map(fn h -> h() end)}")
  for {a, b} in [(1, "x")] do
    println("${a}${b}")
  end
  for {a, b} in List.enumerate(["u"]) do
    println("${a}${b}")
  end
  for (i, c) in Iter.enumerate(Iter.from(["p", "q"])) do
    println("${i}${c}")
  end
end
