# Several functions start on the same line, and one of them suspends.
fn spin(left :: Int, found :: Int) -> Int do
  if left == 0 do
    found
  else
    spin(left - 1, (found * 31 + left) % 1000003)
  end
end

fn main() do
  let found = List.repeat(30000, 60)
    .map(fn n -> Job.async(fn -> spin(n, 7) end) end)
    .map(fn job -> Job.await(job) end)
  println("${found.uniq()} ${found.length()}")
end
