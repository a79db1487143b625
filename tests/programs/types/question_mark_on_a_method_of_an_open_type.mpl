# The type of `s` is unknown, but every `to_int` that supports `?` returns an Option.
fn show(s) do
  let n = s.to_int()?
  println("${n}")
end

fn main() do
  println("${show("1")} ${show("x")}")
end
