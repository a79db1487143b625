# Top-level constants are unboxed where possible, and the compiler knows the ranges of their Ints.
let days = ["Mon", "Tue", "Wed", "Thu", "Fri"]

let rows = [[1, 2], [3]]

let prices = %{"tea" => 3, "jam" => 5}

let (low, high) = (-7, 9223372036854775807)

let doubled = twice(high)

fn twice(n :: Int) -> Int = 2 * n

fn longer(n :: Int) -> List<String> do
  (0..n).to_list().reduce(days, fn all, i -> all.append("day ${i}") end)
end

fn dearer(name :: String) -> Map<String, Int> = prices.update(name, 1, fn price -> price + 1 end)

fn main() do
  println("${longer(1)} ${longer(2)} ${days}")
  println("${dearer("tea")} ${dearer("rum")} ${prices}")
  println("${rows.map(fn row -> row.set(0, 9) end)} ${rows.flatten()}")
  println("${low / 2} ${low % 2} ${high + 1} ${doubled}")
  println("${Job.map([0, 4], fn at -> days.get(at) <> "${rows.get(0).sum()}" end)}")
end
