# A normal exit has status 0, regardless of the value that main returns.
fn main() -> Int do
  println("done")
  17
end
