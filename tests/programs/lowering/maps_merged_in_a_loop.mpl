# `Map.merge_with` with a closure leaves both maps unchanged and passes the values in order.
struct Tally do
  sums :: Map<String, Int>
end

fn sums(tally :: Tally, more :: Map<String, Int>) -> Tally do
  %{tally | sums: tally.sums.merge_with(more, Math.max)}
end

fn main() do
  let one = %{"a" => 1, "b" => 2}
  let other = %{"c" => 30, "b" => 20, "a" => 10}
  let both = one.merge_with(other, fn a, b ->
    println("${a} ${b}")
    a - b
  end)
  println("${both} ${one} ${other}")
  println("${one.merge_with(one, fn a, b -> a + b end)} ${one.merge_with(%{}, fn _, _ -> 0 end)}")
  println("${%{[1] => "x"}.merge_with(%{[1] => "y", [] => "z"}, fn a, _ -> a <> a end)}")
  let empty = Tally { sums: %{} }
  println("${[one, other].reduce(empty, sums).sums} ${empty.sums} ${one}")
end
