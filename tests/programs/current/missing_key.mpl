struct Key do
  x :: Float
end

fn lookup(m, k) = Map.get(m, k)

fn by_method(m, k) = m.get(k)

fn by_index(m, k) = m[k]

fn bump(counts :: Map<String, Int>, word :: String) -> Map<String, Int> do
  let before = counts.get(word)
  counts.put(word, before + 1)
end

fn attempt(f) = println("${Job.await(Job.async(f))}")

fn main() do
  let prices = %{"tea" => 3}
  attempt(fn -> Map.get(prices, "coffe") end)
  attempt(fn -> prices["coffe"] end)
  attempt(fn -> %{1 => 1.5}.get(2) end)
  attempt(fn -> %{(1, 2) => true}[(2, 1)] end)
  attempt(fn -> %{Key { x: 1.0 } => 1}.get(Key { x: 2.0 }) end)
  attempt(fn -> %{"a" => "text"}.get("b") end)
  attempt(fn -> lookup(prices, "generic") end)
  attempt(fn -> by_method(prices, "method") end)
  attempt(fn -> by_index(prices, "index") end)
  attempt(fn -> ["tea", "loop"].reduce(prices, bump) end)
  attempt(fn -> Map.get(Map.new().put(1, 1).delete(1), 1) end)
  let get = Map.get
  attempt(fn -> get(prices, "value") end)
  # An unused result still panics.
  attempt(fn do
    let _ = prices.get("unused")
    1
  end)
  println("${lookup(prices, "tea")} ${by_method(prices, "tea")} ${by_index(prices, "tea")}")
  println("${by_index(%{1 => false}, 1)} ${by_index([5], 0)} ${lookup(%{1 => ()}, 1)}")
  println("${prices.get_or("coffe", 0)} ${List.sum([0.5].drop(1))}")
end
