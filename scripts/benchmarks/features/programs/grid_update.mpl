# Read and write the cells of a list of lists.
fn paint(grid :: List<List<Int>>, row :: Int, column :: Int) -> List<List<Int>> do
  let cells = grid.get(row)
  grid.set(row, cells.set(column, cells.get(column) + grid.get(column).get(row) % 3 + 1))
end

fn run(n :: Int) -> String do
  let side = Float.to_int(Math.sqrt(n.to_float()))
  let empty = for _ in 0..side do
    List.repeat(0, side)
  end
  let grid = (0..n).reduce(empty, fn grid, i -> paint(grid, i * 7 % side, i * 13 / 5 % side) end)
  "${grid.map(List.sum).sum()}"
end

fn main() = println(run(Env.args().head().to_int().unwrap()))
