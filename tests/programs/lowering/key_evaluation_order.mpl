# An update evaluates its key before its value, regardless of how the map changes in between.

fn noted(text, value) do
  println("${text} ${value}")
  value
end

fn filled([], m :: Map<Int, Int>) = m
fn filled((n :: rest), m) = filled(rest, Map.put(m, noted("key", n), noted("value", n * 2)))

fn main() do
  println("${filled([1, 2], %{})}")
  println("${[3].reduce(%{}, fn m, n -> Map.put(m, noted("key", n), noted("value", n * 2)) end)}")
  let (m, sum) = [4, 5].reduce((%{}, 0), fn ((m, sum), n) ->
    (
      Map.update(m, noted("key", n % 1), noted("first", n), fn old -> noted("old", old) + n end),
      sum + n
    )
  end)
  println("${m} ${sum}")
  # A key that is computed by a chain of calls.
  println(
    "${["1", "x"].reduce(%{}, fn m, text -> Map.put(m, text.to_int().unwrap_or(0), noted("text", text)) end)}"
  )
end
