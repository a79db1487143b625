# An inner loop iterates over an element that has a computed index.
fn show(rows :: List<List<Int>>) do
  for n in 0..2 do
    println("${rows.get(n + 1).map(fn x -> -x end)}")
  end
  println("done")
end

fn main() do
  show([[1], [2, 3], [4]])
  let own = [5, 6, 7].map(fn n -> [n] end)
  for n in 0..2 do
    println("${own.get(n + 1).map(fn x -> -x end)}")
  end
end
