# Standard library functions return the same results when they are inlined.
struct Spot do
  x :: Int
end

fn chained(n :: Int, by :: Int) -> String = "${n * n % 101 % 7} ${n / 3 % 5 / 2} ${n * 5 % 11 % by}"

fn main() do
  println("${[chained(-47, 3), chained(47, -3), chained(3_037_000_500, 4)]}")
  for step in [1, -1] do
    println("${(0..4).step(step)}")
  end
  let down = (2..5).step(-1).map(fn n -> n * 2 end)
  let up = (-1..6).step(3).map(fn n -> n * 2 end)
  println("${down} ${up} ${(5..2).step(-1).map(fn n -> n end)}")
  println("${Int.to_base(-255, 16)} ${Int.to_base(5, 2)} ${Int.to_base(-35, 36)}")
  println("${Int.from_base("fF", 16).unwrap_or(0)} ${Int.from_base("0x1", 16).unwrap_or(-1)}")
  let nan = Math.sqrt(-1.0)
  println("${[1.0, nan].index_of(nan)} ${["a", "b"].index_of("b")} ${[0, 1, 2].tail().index_of(0)}")
  println("${[Spot { x: 1 }, Spot { x: 2 }].index_of(Spot { x: 2 })}")
  println(
    "${[1.0, nan, 2.0].take_while(fn x -> x < 5.0 end)} ${[1, 2].drop_while(fn n -> n < 5 end)}"
  )
  let groups = [3, 4, 5].reduce(%{}, fn all, n ->
    all.update(n % 2, [n], fn ns -> ns.append(n) end)
  end)
  println("${groups} ${String.from_codes([65, 8364])}")
end
