# Run Conway's Game of Life on a set of live cells.
fn neighbours((x, y)) do
  [
    (x - 1, y - 1),
    (x, y - 1),
    (x + 1, y - 1),
    (x - 1, y),
    (x + 1, y),
    (x - 1, y + 1),
    (x, y + 1),
    (x + 1, y + 1)
  ]
end

fn next(alive :: Set<(Int, Int)>) -> Set<(Int, Int)> do
  alive.to_list()
    |> List.flat_map(neighbours)
    |> List.frequencies
    |> Map.filter(fn cell, count -> count == 3 or count == 2 and alive.contains(cell) end)
    |> Map.keys
    |> Set.from_list
end

fn grown(alive, 0) = alive
fn grown(alive, generations) = grown(next(alive), generations - 1)

pub fn run(size :: Int) -> Int do
  let r_pentomino = Set.from_list([(1, 0), (2, 0), (0, 1), (1, 1), (1, 2)])
  grown(r_pentomino, size).size()
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
