# `x :: xs` prepends `x` to the list `xs`.
fn build(n, acc) = if n == 0 do
  acc
else
  build(n - 1, n :: acc)
end

fn range_to(0) = []
fn range_to(n) = n :: range_to(n - 1)

fn double(xs) do
  case xs do
    [] -> []
    x :: rest -> x * 2 :: double(rest)
  end
end

fn say(x) do
  println("${x}")
  x
end

fn two_lines(xs) do
  case xs do
    a :: b -> a :: b
    [] -> 1 :: []
  end
end

fn annotated(x :: Int, xs :: List<Int>) -> List<Int> = x :: xs

fn main() do
  let xs = [2, 3]
  println("${1 :: xs} ${1 :: 2 :: []} ${0 :: 1 :: xs ++ [9]} ${[7] ++ 8 :: xs}")
  println("${build(5, [])} ${range_to(3)} ${double(xs)}")
  println("${build(100000, []).length()}")
  let ys = say(1) :: [say(2)]
  println("${ys} ${(1, "a") :: [(2, "b")]} ${"a" :: ["b"] == ["a", "b"]}")
  let long = "first" :: "second" :: []
  println("${long} ${two_lines(xs)} ${two_lines([])}")
  println("${1 :: xs |> List.length} ${annotated(1, xs)}")
  let f = fn x :: Int -> x :: [x] end
  println("${f(1)}")
  println("${1 + 1 :: 3 * 2 :: []}")
end
