fn counter(counts :: Map<String, Int>, word :: String) = counts.put(word, counts.get(word) + 1)

fn indexed(prices :: Map<String, Float>) = 2.0 * prices["tea"]

fn piped(m :: Map<Int, Int>) = (m
  |> Map.get(1)) - Map.get(m, 2)

fn generic(m, k, step) = Map.get(m, k) + step

fn literal_counter(m :: Map<String, Int>) = m.put("hits", m.get("hits") + 1)

fn other_key(m :: Map<Int, Int>) = if m.has_key(1) do
  m.get(2) + 1
else
  0
end

fn tested(m :: Map<Int, Int>, k :: Int) = if m.has_key(k) do
  m.get(k) + 1
else
  0
end

fn qualified(m :: Map<Int, Int>, k :: Int) = if Map.has_key(m, k) do
  m[k] + 1
else
  0
end

fn over_keys(m :: Map<Int, Int>) = for k in m.keys() do
  m.get(k) * 2
end

fn over_map(m :: Map<Int, Int>) = for {k, v} in m do
  m[k] * v
end

fn inserted() do
  let m = Map.put(%{"a" => 1}, "b", 2)
  m.get("a") + m.get("b")
end

fn bound(m :: Map<Int, Int>) do
  let value = m.get(1)
  value + 1
end

fn others(m :: Map<Int, Decimal>, xs :: List<Int>) = (m.get(1) + m[2], xs.get(0) + xs[1])

fn main() = println("checked")
