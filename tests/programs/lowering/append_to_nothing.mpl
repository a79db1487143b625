# The empty list of the runtime is everybody's, so it is not what gets the item.
fn nothing() -> List<Int> = []

fn main() do
  let first = List.append([], 7)
  println("${first}")
  for n in 0..2 do
    let one = List.append(nothing(), n)
    println("${one}")
  end
end
