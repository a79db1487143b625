# Alternatives bind the same names at different positions. A guard may fail for the first
# alternative and succeed for the second.
type Shape do
  Rect(Int, Int)
  Pair(Shape, Shape)
end

fn by_case(s :: Shape) -> String do
  case s do
    Rect(w, h) | Rect(h, w) when w > 3 -> "wide ${w} ${h}"
    Pair(Rect(a, b) | Rect(b, a), _) when a > b -> "pair ${a} ${b}"
    Rect(w, h) -> "small ${w} ${h}"
    _ -> "other"
  end
end

fn by_clause(Rect(w, h) | Rect(h, w)) when w > 3 = w * 10 + h
fn by_clause(Rect(w, h) | Pair(Rect(h, w), _) | Pair(_, Rect(w, h))) = w - h
fn by_clause(_) = 0

fn by_closure(s :: Shape) -> Int do
  let f = fn (Rect(w, h) | Rect(h, w)) when w > h -> w * 10 + h | _ -> 0 end
  f(s)
end

fn by_let(s :: Shape) -> Int do
  let found = case s do
    Rect(1, h) | Rect(h, 1) -> h
    Rect(w, h) | Rect(h, w) when w < h -> w
    _ -> 0
  end
  found + 1
end

fn until_small(s :: Shape, steps :: Int) -> Int do
  case s do
    Rect(w, h) | Rect(h, w) when w > 3 -> until_small(Rect(h, w - 1), steps + 1)
    _ -> steps
  end
end

actor by_message(home) do
  receive do
    (w, h) | (h, w) when w > 3 -> send(home, "wide ${w} ${h}")
    (w, h) -> send(home, "small ${w} ${h}")
    (w, _) when w > 100 -> send(home, "never ${w}")
  end
  by_message(home)
end

fn main() do
  for s in [Rect(5, 1), Rect(1, 5), Rect(1, 2), Pair(Rect(1, 7), Rect(2, 3))] do
    println("${by_case(s)}; ${by_clause(s)}; ${by_closure(s)}; ${by_let(s)}; ${until_small(s, 0)}")
  end
  let (a, b) | (b, a) = (1, 2)
  println("${a} ${b}")
  let pid = spawn(by_message, self())
  for message in [(5, 1), (1, 5), (1, 2)] do
    send(pid, message)
    receive do
      text -> println(text)
    end
  end
end
