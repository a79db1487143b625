# Count the solutions to the N-queens problem.
fn safe(_, [], _) = true
fn safe(column, (queen :: rest), distance) do
  column != queen and Math.abs(column - queen) != distance and safe(column, rest, distance + 1)
end

fn placed(_, 0) = [[]]
fn placed(size, rows) do
  placed(size, rows - 1).flat_map(fn queens ->
    (0..size)
      |> Range.filter(fn column -> safe(column, queens, 1) end)
      |> List.map(fn column -> column :: queens end)
  end)
end

pub fn run(size :: Int) -> Int = placed(size, size).length()

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
