# Taking more elements than a list has must not copy it, or this would take minutes.
fn logged(log :: List<Int>, entry :: Int) = List.take(List.append(log, entry), 1000000)

fn main() do
  let log = Iter.reduce(0..300000, [], fn log, entry -> logged(log, entry) end)
  println("${List.length(log)}")
  let all = Range.to_list(0..300000)
  println(
    "${Iter.reduce(0..300000, 0, fn sum, more -> sum + all.take(300000 + more).length() end)}"
  )
  let few = [1, 2, 3]
  for count in -1..5 do
    println("${List.set(List.take(few, count) ++ [0], 0, 9)} ${few}")
  end
end
