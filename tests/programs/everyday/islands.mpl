# Find the islands on a grid, with the area and perimeter of each.
type Place = (Int, Int)

fn chart(size :: Int) -> List<String> do
  for y in 0..size do
    (0..size)
      .map(fn x ->
        if (x / 2 * 7 + y / 3 * 13 + x * y / 11) % 9 < 4 do
          "#"
        else
          "."
        end
      end)
      .join("")
  end
end

fn land_of(rows :: List<String>) -> List<Place> do
  rows.enumerate().flat_map(fn ((y, row)) ->
    for (x, mark) in row.chars().enumerate() when mark == "#" do
      (x, y)
    end
  end)
end

fn neighbours((x, y) :: Place) -> List<Place> = [(x + 1, y), (x - 1, y), (x, y + 1), (x, y - 1)]

fn flood(land :: Set<Place>, pending :: List<Place>, island :: Set<Place>) -> Set<Place> do
  case pending do
    [] -> island
    place :: rest when land.contains(place) and not island.contains(place) -> flood(
      land,
      neighbours(place) ++ rest,
      island.add(place)
    )
    _ :: rest -> flood(land, rest, island)
  end
end

fn coast(island :: Set<Place>) -> Int do
  island.to_list().flat_map(neighbours).count(fn place -> not island.contains(place) end)
end

pub fn run(size :: Int) -> String do
  let places = land_of(chart(size))
  let land = Set.from_list(places)
  let (islands, _) = places.reduce(([], Set.new()), fn ((islands, seen), place) ->
    if seen.contains(place) do
      (islands, seen)
    else
      let island = flood(land, [place], Set.new())
      (islands.append(island), seen.union(island))
    end
  end)
  let measures = islands.map(fn island -> (island.size(), coast(island)) end).sort().reverse()
  let largest = measures.take(10).map(fn ((area, length)) -> "${area}/${length}" end)
  "${islands.length()} islands: ${largest.join(" ")}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
