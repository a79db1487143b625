# Updating the result of another call does not affect other references to that value.

let known = %{"a" => 1}

fn all_known() = known

fn halved(n :: Int, m :: Map<Int, Int>) -> Map<Int, Int> do
  if n == 0 do
    m
  else
    halved(n - 1, Map.delete(Map.put(m, n, n), n * 2))
  end
end

fn main() do
  let large = Map.from_list(for n in 0..100 do
    (n, n)
  end)
  println("${Map.delete(Map.put(large, 500, 1), 3).size()} ${large.size()} ${large.has_key(3)}")
  println("${halved(9, large).size()} ${large.size()}")
  let set = Set.from_list((0..100).to_list())
  println("${set.add(500).remove(3).add(501).size()} ${set.size()}")
  println("${Map.put(all_known(), "b", 2)} ${all_known()}")
  let tables = %{"x" => %{1 => 1}}
  println("${Map.put(Map.get_or(tables, "x", %{}), 2, 2)} ${tables}")
end
