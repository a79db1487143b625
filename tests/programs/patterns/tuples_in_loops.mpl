# `for (a, b) in …` destructures each element, in the same way as `let (a, b) = …`.
struct P do
  x :: Int
  y :: Int
end

fn split(p) do
  let (a, b) = p
  a + b
end

let (one, two) = (1, 2)

fn main() do
  let pairs = [("a", 1), ("b", 2)]
  for (name, n) in pairs do
    println("${name} ${n}")
  end
  for (i, (name, n)) in List.enumerate(pairs) do
    println("${i} ${name} ${n}")
  end
  for (k, v) in %{"x" => 1} do
    println("${k} ${v}")
  end
  for (_, n) in pairs when n > 1 do
    println("${n}")
  end
  let doubled = for (name, n) in pairs do
    n * 2
  end
  println("${doubled}")
  println("${split((1, 2))} ${one} ${two}")
  let ((a, b), c) = ((1, 2), 3)
  println("${a} ${b} ${c}")
  let P { x: px, y: py } = P {
    x: 1,
    y: 2
  }
  println("${px} ${py}")
  let f = fn () do
    let (q, r) = (3, 4)
    q * r
  end
  println("${f()}")
  if true do
    let (s, t) = (5, 6)
    println("${s + t}")
  end
  case 1 do
    _ -> do
      let (u, v) = (5, 6)
      println("${u + v}")
    end
  end
  let (g, h) :: (Int, String) = (1, "h")
  println("${g} ${h}")
end
