# Lay out a two-layer circuit board on a grid, and check for short circuits and narrow gaps.
from Board import lay, track
from Checks import pairs, too_close

pub fn run(size :: Int) -> String do
  let copper = (0..size).map(track).reduce(%{}, lay)
  let shorts = Set.from_list(copper.values().flat_map(fn nets -> pairs(nets, nets) end))
  let gaps = copper.keys().flat_map(fn cell -> too_close(copper, cell) end).frequencies()
  let short_lines = shorts.to_list().sort().map(fn ((a, b)) -> "${a} touches ${b}" end)
  let gap_lines = for ((a, b), count) in gaps.to_list().sort() when not shorts.contains((a, b)) do
    "${a} is too close to ${b} in ${count} places"
  end
  ("${copper.size()} cells of copper" :: short_lines ++ gap_lines).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
