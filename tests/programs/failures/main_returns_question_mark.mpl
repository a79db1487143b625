# The result of `main` is unused, so its last expression may be a `?` expression.
fn main() do
  println("before")
  File.read("/there/is/no/such/file")?
end
