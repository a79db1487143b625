# A standard library panic inside a callback is reported at the call site in the program.
fn halve(xs) do
  List.map(xs, fn x ->
    let h = 12 / x
    h
  end)
end

fn main() do
  println("${halve([1, 2, 3])}")
  println("${halve([1, 0, 3])}")
end
