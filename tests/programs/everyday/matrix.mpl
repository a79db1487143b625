# Multiply matrices that are represented as lists of rows.
fn matrix(size :: Int, step :: Int) -> List<List<Int>> do
  for row in 0..size do
    for column in 0..size do
      (row * step + column * 7) % 10
    end
  end
end

fn transposed(rows :: List<List<Int>>) -> List<List<Int>> do
  for column in 0..rows.head().length() do
    rows.map(fn row -> row.get(column) end)
  end
end

fn dot(row :: List<Int>, column :: List<Int>) -> Int do
  row.zip(column).map(fn ((a, b)) -> a * b end).sum()
end

fn product(a :: List<List<Int>>, b :: List<List<Int>>) -> List<List<Int>> do
  let columns = transposed(b)
  a.map(fn row -> columns.map(fn column -> dot(row, column) end) end)
end

pub fn run(size :: Int) -> Int do
  product(matrix(size, 3), matrix(size, 5)).flatten().sum()
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
