# Compute all distances between towns with Floyd-Warshall, and find the best depot location.
type Table = List<List<Int>>

fn roads(size :: Int) -> Map<(Int, Int), Int> do
  let both_ways = for a in 0..size do
    for b in [(a + 1) % size, (a * 7 + 3) % size] do
      let km = 5 + (a * 31 + b * 17) % 60
      [((a, b), km), ((b, a), km)]
    end
  end
  Map.from_list(both_ways.flatten().flatten())
end

fn direct(size :: Int) -> Table do
  let known = roads(size)
  for a in 0..size do
    for b in 0..size do
      if a == b do
        0
      else
        known.get_or((a, b), 1_000_000)
      end
    end
  end
end

fn allow_stop(table :: Table, stop :: Int) -> Table do
  let onward = table.get(stop)
  for row in table do
    let there = row.get(stop)
    for (km, rest) in row.zip(onward) do
      Math.min(km, there + rest)
    end
  end
end

pub fn run(size :: Int) -> String do
  let table = (0..size).to_list().reduce(direct(size), allow_stop)
  let lines = for row in table do
    row.map(fn km -> km.to_string().pad_start(4) end).join("")
  end
  let (depot, row) = table
    .enumerate()
    .min_by(fn ((_, row)) -> (row.max().unwrap(), row.sum()) end)
    .unwrap()
  lines.append("depot in town ${depot}, at most ${row.max().unwrap()} km away").join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
