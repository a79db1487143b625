fn around(x :: Int, y :: Int) -> List<(Int, Int)> do
  [(x - 1, y), (x, y - 1)].filter(fn ((a, b)) -> a >= 0 and b >= 0 end)
end

fn walls(maze :: Set<(Int, Int)>, x :: Int, y :: Int) -> Int do
  around(x, y).count(fn cell -> maze.contains(cell) end)
end

pub fn crowded(maze :: Set<(Int, Int)>) -> List<List<Int>> do
  for y in 0..9 do
    (0..9).map(fn x -> walls(maze, x, y) end)
  end
end

# It is evaluated once, as far as can be seen.
pub fn doubled(words :: List<String>) -> List<String> = words.map(fn word -> word <> word end)

pub fn lengths(lines :: List<List<String>>) -> List<Int> do
  lines.map(fn words -> words.map(String.length).sum() end)
end
