# Drop blocks into a well at the lowest position, clearing full rows and resetting when full.
let width = 8

let depth = 16

let shapes = [
  [(0, 0), (1, 0), (2, 0), (3, 0)],
  [(0, 0), (1, 0), (0, 1), (1, 1)],
  [(0, 0), (1, 0), (2, 0), (1, 1)],
  [(0, 0), (1, 0), (0, 1), (0, 2)],
  [(0, 0), (1, 0), (1, 1), (2, 1)],
  [(0, 0), (0, 1), (0, 2), (0, 3)]
]

type Cells = Set<(Int, Int)>

fn fits(well :: Cells, shape :: List<(Int, Int)>, x :: Int, y :: Int) -> Bool do
  y >= 0 and shape.all(fn ((dx, dy)) -> not well.contains((x + dx, y + dy)) end)
end

fn landing(well :: Cells, shape :: List<(Int, Int)>, x :: Int, y :: Int) -> Int do
  if fits(well, shape, x, y - 1) do
    landing(well, shape, x, y - 1)
  else
    y
  end
end

fn clear_rows(well :: Cells) -> (Cells, Int) do
  let counts = well.to_list().map(fn ((_, y)) -> y end).frequencies()
  let full = counts.filter(fn _, count -> count == width end).keys()
  if full.is_empty() do
    return (well, 0)
  end
  let cells = for (x, y) in well when not full.contains(y) do
    (x, y - full.count(fn row -> row < y end))
  end
  (Set.from_list(cells), full.length())
end

fn play((well, rows, games), n :: Int) do
  let shape = shapes.get((n * n / 5 + n * 7) % 6)
  let reach = shape.map(fn ((dx, _)) -> dx end).max().unwrap()
  let (y, x) = (0..width - reach)
    .map(fn x -> (landing(well, shape, x, depth), x) end)
    .min()
    .unwrap()
  if y + 4 > depth do
    return (Set.new(), rows, games + 1)
  end
  let (well, cleared) = clear_rows(
    shape.reduce(well, fn (well, (dx, dy)) -> well.add((x + dx, y + dy)) end)
  )
  (well, rows + cleared, games)
end

pub fn run(size :: Int) -> String do
  let (well, rows, games) = (0..size).to_list().reduce((Set.new(), 0, 1), play)
  let picture = for y in (0..depth).step(-1) do
    (0..width)
      .map(fn x ->
        if well.contains((x, y)) do
          "#"
        else
          "."
        end
      end)
      .join("")
  end
  "${rows} rows in ${games} games\n${picture.join("\n")}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
