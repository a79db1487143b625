# Prepending to a recursive result needs no stack, preserves evaluation order and the tail.
fn said(n :: Int) -> Int do
  print("${n} ")
  n
end

fn upto(low :: Int, to :: Int) -> List<Int> = if low == to do
  []
else
  low :: upto(low + 1, to)
end

fn loud(0) = [said(-1)]
fn loud(n) when n % 3 == 0 = loud(n - 1)
fn loud(n) when n % 3 == 1 = said(n) :: said(n * 10) :: loud(said(n - 1))
fn loud(n) = [said(n), n] ++ loud(n - 1)

fn inserted(n :: Int, sorted :: List<Int>) -> List<Int> do
  for known in sorted when known == n do
    return sorted
  end
  case sorted do
    first :: rest when first < n -> first :: inserted(n, rest)
    _ -> n :: sorted
  end
end

fn later(n :: Int) -> List<Fun() -> Int> = if n == 0 do
  []
else
  (fn () -> n end) :: later(n - 1)
end

fn main() do
  println("${upto(0, 1_100_000).sum()}")
  println("${loud(5)}")
  let odd = [1, 3, 5]
  println("${inserted(4, odd)} ${inserted(0, odd)} ${inserted(9, odd)} ${inserted(3, odd)} ${odd}")
  println("${later(3).map(fn get -> get() end)}")
end
