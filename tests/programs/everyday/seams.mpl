# Narrow an image by seam carving, repeatedly removing the least visible path.
type Grid = List<List<Int>>

fn picture(size :: Int) -> Grid do
  for y in 0..size do
    for x in 0..size do
      (x * x * 3 + y * 17 + x * y) % 256
    end
  end
end

fn contrast(row :: List<Int>) -> List<Int> do
  let last = row.length() - 1
  for x in 0..row.length() do
    Math.abs(row.get(Math.min(x + 1, last)) - row.get(Math.max(x - 1, 0)))
  end
end

fn costs(energy :: Grid) -> Grid do
  energy.tail().reduce([energy.head()], fn table, row ->
    let above = table.last()
    let sums = for (x, value) in row.enumerate() do
      value + above.slice(Math.max(x - 1, 0), x + 2).min().unwrap()
    end
    table.append(sums)
  end)
end

fn cheapest(row :: List<Int>, start :: Int, stop :: Int) -> Int do
  (Math.max(start, 0)..Math.min(stop, row.length()))
    .to_list()
    .min_by(fn x -> row.get(x) end)
    .unwrap()
end

fn seam(table :: Grid) -> List<Int> do
  let bottom = cheapest(table.last(), 0, table.last().length())
  table
    .reverse()
    .tail()
    .reduce([bottom], fn path, row -> cheapest(row, path.head() - 1, path.head() + 2) :: path end)
end

fn narrower(image :: Grid) -> Grid do
  for (row, x) in image.zip(
    image.map(contrast)
      |> costs
      |> seam
  ) do
    row.take(x) ++ row.drop(x + 1)
  end
end

pub fn run(size :: Int) -> String do
  let image = Iter.reduce(0..5, picture(size), fn image, _ -> narrower(image) end)
  image.map(fn row -> "${row.sum()}" end).join(" ")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
