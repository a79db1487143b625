# Loop fusion must not move side effects past a `continue` or interleave those of two loops.
fn twice(add :: Fun(Int) -> Int) do
  let sums = [1, 2].map(fn n -> add(n) end)
  for sum in sums do
    println("sum ${sum}")
  end
  ()
end

fn said(n :: Int) -> Int do
  println("said ${n}")
  n
end

fn until(xs :: List<Int>) -> List<Int> do
  case xs do
    [] -> []
    x :: rest -> x :: until(if x == 3 do
      return [99]
    else
      rest
    end)
  end
end

fn main() do
  for skip in [true, false] do
    let numbers = [1, 2].map(said)
    if skip do
      continue
    end
    let next = numbers.map(fn n -> n + 1 end)
    println("${next}")
  end
  twice(said)
  println("${until([1, 2, 3, 4])}")
end
