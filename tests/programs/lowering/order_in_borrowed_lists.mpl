# In a loop, prepended elements are evaluated left to right, before the list's tail is read.
fn said(n :: Int) -> Int do
  print("${n} ")
  n
end

fn two(items :: List<Int>, 0) = items
fn two(items, n) = two(said(1) :: said(2) :: items, n - 1)

fn joined(items :: List<Int>, 0) = items
fn joined(items, n) = joined([said(1)] ++ ([said(2)] ++ items), n - 1)

fn around(items :: List<Int>, 0) = items
fn around(items, n) = around([said(1)] ++ items.tail().append(said(2)), n - 1)

fn replaced(items :: List<Int>, 0) = items
fn replaced(items, n) = replaced([said(3)] ++ items.tail(), n - 1)

fn counted(0, total :: Int, _, _) = total
fn counted(n, total, last :: Int, items :: List<Int>) = counted(
  n - 1,
  said(last),
  total,
  items.tail()
)

fn main() do
  println("${two([], 2)}")
  println("${joined([], 2)}")
  println("${around([7], 2)}")
  println("${Job.await(Job.async(fn -> replaced([], 1) end))}")
  println("${Job.await(Job.async(fn -> counted(2, 4, 5, [1]) end))}")
end
