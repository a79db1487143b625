# Returning `None` from `main` is not a failure. Only `Err` is.
fn main() do
  let n = String.to_int("no number")?
  println("never ${n}")
end
