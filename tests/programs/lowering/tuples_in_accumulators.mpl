# Tuple accumulators that are sometimes unchanged, and accumulators with nested tuples.

fn main() do
  println(
    "${[1, 2, 3].reduce((0, 0), fn ((a, b), n) -> if n == 2 do (a, b) else (b, a + n) end end)}"
  )
  let words = ["a", "b", "a"]
  let ((next, numbers), all) = words.reduce(((0, %{}), []), fn (((n, numbers), all), word) ->
    ((n + 1, Map.put(numbers, word, n)), all.append(n))
  end)
  println("${next} ${numbers} ${all}")
  let start = ((1, 2), (3, 4))
  println(
    "${words.reduce(start, fn (((a, b), (c, d)), _) -> if a < 3 do ((b, c), (d, a)) else ((a, b), (c, d)) end end)}"
  )
  println(
    "${[(1, (2, 3)), (4, (5, 6))].reduce((0, 0), fn ((a, b), (c, (d, e))) -> (a + c * d, b + e) end)}"
  )
end
