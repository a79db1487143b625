# Match observed stars to a catalogue, one grid cell at a time, to find new or changed stars.
let cell_size = 40

let tolerance = 6

type Cell = (Int, Int)

struct Star do
  name :: String
  x :: Int
  y :: Int
  magnitude :: Int
end

fn catalogued(n :: Int) -> Star do
  Star {
    name: "HD ${1000 + n}",
    x: n * 7919 % 2003,
    y: n * n * 31 % 1999,
    magnitude: 40 + n * 13 % 90
  }
end

fn observed(star :: Star, n :: Int) -> Star do
  let (drift, flare) = case n % 29 do
    0 -> (55, 0)
    7 -> (0, 12)
    _ -> (n % 5 - 2, n % 3)
  end
  Star {
    name: "source ${n}",
    x: Math.abs(star.x + drift),
    y: star.y + n % 3,
    magnitude: star.magnitude - flare
  }
end

fn cell_of(star :: Star) -> Cell = (star.x / cell_size, star.y / cell_size)

fn squared_distance(a :: Star, b :: Star) -> Int =
  (a.x - b.x) * (a.x - b.x) + (a.y - b.y) * (a.y - b.y)

fn around((x, y)) -> List<Cell> do
  [-1, 0, 1].flat_map(fn dx -> [-1, 0, 1].map(fn dy -> (x + dx, y + dy) end) end)
end

fn counterpart(grid :: Map<Cell, List<Star>>, source :: Star) -> Star? do
  around(cell_of(source))
    |> List.flat_map(fn cell -> grid.get_or(cell, []) end)
    |> List.filter(fn star -> squared_distance(star, source) <= tolerance * tolerance end)
    |> List.min_by(fn star -> squared_distance(star, source) end)
end

fn finding(source :: Star, known :: Star?) -> String? do
  case known do
    None -> Some("${source.name} at ${source.x}, ${source.y} is new")
    Some(star) when star.magnitude - source.magnitude >= 10 -> Some("${star.name} has flared")
    Some(_) -> None
  end
end

pub fn run(size :: Int) -> String do
  let catalogue = (0..size).map(catalogued)
  let plate = catalogue.enumerate().map(fn ((n, star)) -> observed(star, n) end)
  let grid = catalogue.group_by(cell_of)
  let matches = plate.map(fn source -> (source, counterpart(grid, source)) end)
  let confirmed = Set.from_list(matches.filter_map(fn ((_, known)) -> known.map(cell_of) end))
  let blank = Set.from_list(grid.keys()).difference(confirmed)
  matches.filter_map(fn ((source, known)) -> finding(source, known) end)
    |> List.append("nothing confirmed in ${blank.size()} of ${grid.size()} cells")
    |> List.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
