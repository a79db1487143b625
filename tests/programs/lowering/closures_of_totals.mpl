# Closures capture the value that an inner loop's total had when they were created.

fn later([], _, closures) = closures
fn later((numbers :: rest), sum, closures) do
  let total = numbers.reduce(sum, fn total, n -> total + n end)
  let times = fn by -> total * by end
  later(rest, total, closures.append(fn -> times(10) end))
end

fn main() do
  let lines = [[1, 2], [3], [4, 5]]
  println("${later(lines, 0, []).map(fn closure -> closure() end)}")
  let (last, closures) = lines.reduce((0, []), fn ((sum, closures), numbers) ->
    let total = numbers.reduce(sum, fn total, n -> total + n end)
    let more = closures ++ [1, 2].map(fn n -> fn -> total * n end end)
    (total, more)
  end)
  println("${last} ${closures.map(fn closure -> closure() end)}")
end
