# The stage after a filter and a map receives the map's result, even if that result is a variable or
# the same components in a different order.

fn constant(text) = [1, 2].filter(fn n -> n > 1 end).map(fn _ -> text end).map(fn t -> t <> "!" end)

fn main() do
  println("${constant("a")}")
  let pairs = [(1, 2), (3, 4)]
  println("${pairs.map(fn ((a, b)) -> (b, a) end).map(fn ((x, y)) -> x * 10 + y end)}")
  println("${pairs.filter(fn ((a, _)) -> a > 1 end).map(fn ((x, y)) -> x * 10 + y end)}")
  println(
    "${(for (a, b) in pairs when a < 3 do (b, a) end).reduce(0, fn (sum, (x, y)) -> sum + x * 10 + y end)}"
  )
end
