# Optimizations must preserve behaviour: closures become loops, maps become dicts, and an Option
# that is matched immediately is not allocated.

fn noted(text, value) do
  println("${text} ${value}")
  value
end

fn count([], counts) = counts
fn count((word :: rest), counts) = count(
  rest,
  Map.put(counts, word, Map.get_or(counts, word, 0) + 1)
)

fn without([], seen) = seen
fn without((n :: rest), seen) when Set.contains(seen, n) = without(rest, Set.remove(seen, n))
fn without((_ :: rest), seen) = without(rest, seen)

fn all_even([]) = true
fn all_even((n :: rest)) = n % 2 == 0 and all_even(rest)

fn has(_, []) = false
fn has(n, (first :: rest)) = first == n or has(n, rest)

fn is_even(n :: Int) -> Bool = n == 0 or is_odd(n - 1)

fn is_odd(n :: Int) -> Bool = n != 0 and is_even(n - 1)

fn add(a, b) = a + b

fn double(x) = x + x

fn price(prices :: Map<String, Int>, name :: String) -> Int ! String do
  let found = prices.find(name).ok_or("no price for ${name}")?
  Ok(found * 2)
end

fn looked_up(table :: Map<String, Int?>, key :: String) -> String do
  case Map.find(table, key) do
    Some(Some(n)) -> "there: ${n}"
    Some(None) -> "there, and empty"
    None -> "not there"
  end
end

fn main() do
  # All filter conditions run first, then all calls.
  let numbers = [1, 2, 3]
    |> List.filter(fn n -> noted("asked", n) > 1 end)
    |> List.map(fn n -> noted("made", n * 10) end)
  println("${numbers}")

  # An update inside a function is not visible to its caller.
  let before = %{"a" => 5}
  println("${count(["a", "b", "a"], before)} ${before}")
  let large = Map.from_list(for n in 0..50 do
    ("w${n}", n)
  end)
  let grown = count(["w3", "new", "w3"], large)
  println("${grown.get("w3")} ${grown.size()} ${large.get("w3")} ${large.size()}")
  let set = Set.from_list([1, 2, 3])
  println("${without([2, 9], set).to_list()} ${set.to_list()}")

  # A tuple accumulator whose components are swapped.
  let (a, b) = [1, 2, 3].reduce((0, 1), fn ((a, b), n) -> (b, a + n) end)
  println("${a} ${b}")
  let (seen, twice) = [3, 1, 3, 2, 1].reduce((Set.new(), []), fn ((seen, twice), n) ->
    if seen.contains(n) do
      (seen, twice.append(n))
    else
      (seen.add(n), twice)
    end
  end)
  println("${seen.to_list()} ${twice}")

  # Closures capture the version of the map that existed when they were created.
  let (_, sizes) = ["x", "y"].reduce((%{}, []), fn ((m, sizes), key) ->
    (Map.put(m, key, 1), sizes.append(fn -> Map.size(m) end))
  end)
  println("${sizes.map(fn size -> size() end)}")

  # Nested loops.
  let letters = [["a", "b"], ["b"], []].reduce(%{}, fn totals, line ->
    line.reduce(totals, fn totals, letter -> Map.update(totals, letter, 1, fn n -> n + 1 end) end)
  end)
  println("${letters}")

  let many = (0..200001).map(fn n -> n * 2 end)
  println("${all_even(many)} ${has(7, many)} ${is_even(200001)}")
  println("${add(1, 2)} ${add(3, 4)} ${double(2)} ${double(1.5)}")
  println("${price(%{"tea" => 3}, "tea")} ${price(%{"tea" => 3}, "milk")}")
  let table = %{"one" => Some(1), "none" => None}
  println("${looked_up(table, "one")}; ${looked_up(table, "none")}; ${looked_up(table, "x")}")
  println("${"12".to_int().unwrap_or(0) + "x".to_int().unwrap_or(7)} ${" +5 ".to_int().is_some()}")
  println(
    "${"a,b".split(",")} ${"ab".split("")} ${"Mesh".slice(-3, 2)} ${"Mesh".slice(1, -1) == ""}"
  )
end
