# A loop that pops elements from a list detects when the list is empty.
fn dropped(items :: List<Int>, 0) = items
fn dropped(items, n) = dropped(List.drop(items, 1), n - 1)

fn exchanged(items :: List<Int>, 0) = items
fn exchanged(items, n) = exchanged(n :: List.drop(items, 2), n - 1)

fn shortened(items :: List<Int>, 0) = items
fn shortened(items, n) = shortened(List.tail(items), n - 1)

fn replaced(items :: List<Int>, 0) = items
fn replaced(items, n) = replaced(n :: List.tail(items), n - 1)

fn main() do
  println("${dropped([1], 3)} ${exchanged([1], 3)} ${shortened([1, 2], 2)} ${replaced([7, 8], 2)}")
  println("${Job.await(Job.async(fn -> shortened([1], 3) end))}")
  println("${Job.await(Job.async(fn -> replaced([], 1) end))}")
end
