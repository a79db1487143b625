# This field access resembles `table.entries or table`, which the compiler emits for maps.
struct Shown do
  entries :: Bool
  totals :: Bool
end

fn is_any(shown :: Shown) = shown.entries or shown.totals

fn main() do
  println("${is_any(Shown { entries: false, totals: true })}")
end
