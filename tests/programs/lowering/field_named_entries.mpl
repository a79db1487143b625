# Emitted code has `table.entries or table` for maps, which this only looks like.
struct Shown do
  entries :: Bool
  totals :: Bool
end

fn is_any(shown :: Shown) = shown.entries or shown.totals

fn main() do
  println("${is_any(Shown { entries: false, totals: true })}")
end
