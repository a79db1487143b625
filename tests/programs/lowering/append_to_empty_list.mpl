# The runtime's empty list is shared, so an append must not mutate it.
fn nothing() -> List<Int> = []

fn main() do
  let first = List.append([], 7)
  println("${first}")
  for n in 0..2 do
    let one = List.append(nothing(), n)
    println("${one}")
  end
end
