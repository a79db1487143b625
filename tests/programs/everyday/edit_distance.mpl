# Compute the edit distance between strings, one table row at a time.
fn row([], _, _, done) = done.reverse()
fn row((other :: others), (diagonal :: above), letter, (left :: done)) do
  let cost = if letter == other do
    diagonal
  else
    1 + Math.min(diagonal, Math.min(above.head(), left))
  end
  row(others, above, letter, cost :: left :: done)
end

fn distance(start :: String, goal :: String) -> Int do
  let letters = goal.chars()
  let first = (0..letters.length() + 1).to_list()
  start.chars()
    |> List.reduce(first, fn above, letter -> row(letters, above, letter, [above.head() + 1]) end)
    |> List.last
end

fn text(size :: Int, step :: Int) -> String do
  String.from_codes(for n in 0..size do
    97 + n * n * step % 23
  end)
end

pub fn run(size :: Int) -> Int = distance(text(size, 7), text(size, 5))

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
