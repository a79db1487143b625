# The variable of a `for` loop can be any pattern that matches every item.
struct Cup do
  size :: Int
  label :: String
end

struct Tray do
  cup :: Cup
  spot :: (Int, Int)
end

type Wrapped do
  Wrapped(Int)
end

type Side do
  Port(Int)
  Starboard(Int)
end

fn sizes(cups) = for Cup { size } in cups do
  size
end

fn main() do
  let cups = [
    Cup {
      size: 1,
      label: "s"
    },
    Cup {
      size: 3,
      label: "l"
    }
  ]
  println("${sizes(cups)}")
  for Cup { size: n, label } in cups when n > 1 do
    println("${label} ${n}")
  end
  for Tray { cup: Cup { label }, spot: (x, _) } in [
    Tray {
      cup: cups[0],
      spot: (7, 8)
    }
  ] do
    println("${label} at ${x}")
  end
  for Cup { size } as cup in cups.iter() do
    println("${size} ${cup.label}")
  end
  for (key, Cup { size }) as entry in %{"a" => cups[1]} do
    println("${key} ${size} ${Tuple.first(entry)}")
  end
  for Wrapped(n) in [Wrapped(4)] do
    println("${n}")
  end
  for Port(n) | Starboard(n) in [Port(5), Starboard(6)] do
    println("${n}")
  end
  let later = for n as m in 1..3 do
    fn -> n + m end
  end
  println("${later.map(fn f -> f() end)}")
  for () in [()] do
    println("unit")
  end
end
