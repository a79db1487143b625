let steps = [(0, 1), (1, 0), (0, -1), (-1, 0)]

struct Town do
  name :: String
  roads :: List<String>
end

fn side() = 3

fn transposed(grid :: List<List<Int>>) -> List<List<Int>> do
  for x in 0..side() do
    grid.map(fn row -> row.get(x) end)
  end
end

fn towns(roads :: List<(String, String)>) -> List<Town> do
  let known = roads.reduce(%{}, fn (found, (from, to)) ->
    found.update(from, [to], fn others -> others.append(to) end)
  end)
  for {name, others} in known do
    Town {
      name: name,
      roads: others
    }
  end
end

fn vowels(word :: String) -> Int do
  let wanted = Set.from_list(["a", "e", "i", "o", "u"])
  word.chars().count(fn letter -> wanted.contains(letter) end)
end

# Its versions share their items, so it keeps its box.
fn suffixes(letters :: List<String>) -> List<List<String>> do
  case letters do
    [] -> []
    _ :: rest -> letters :: suffixes(rest)
  end
end

# Other modules know boxes only.
pub fn doubled(numbers :: List<Int>) -> List<Int> = numbers.map(fn n -> 2 * n end)

fn main() do
  let grid = for y in 0..side() do
    steps.map(fn ((dx, dy)) -> dx * y + dy end)
  end
  println("${transposed(grid) == grid} ${vowels("mesh")} ${suffixes(["a", "b"])}")
  for town in towns([("Ely", "Diss"), ("Ely", "March")]) do
    println("${town.name}: ${town.roads}")
  end
end
