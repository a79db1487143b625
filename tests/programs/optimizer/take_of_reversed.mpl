# `reverse` followed by `take` reads only the end of the list.

fn noisy(label :: String, n :: Int) -> Int do
  println(label)
  n
end

fn pair(first :: Int) = [first, 2]

fn newest(items :: List<Int>, count :: Int) = items.reverse().take(count)

fn grow(items :: List<Int>, left :: Int) -> List<Int> do
  if left == 0 do
    items
  else
    let recent = items
      |> List.reverse()
      |> List.take(2)
    grow(items.append(recent.sum()), left - 1)
  end
end

fn main() do
  for count in [-9223372036854775807, -1, 0, 2, 3, 4, 9223372036854775807] do
    println("${newest([1, 2, 3], count)} ${newest([], count)}")
  end
  println("${pair(noisy("list", 1)).reverse().take(noisy("count", 1))}")
  println("${grow([1, 1], 8)}")
  let original = (0..5).to_list()
  let all = original.reverse().take(9)
  println("${all.set(0, 7)} ${original.append(5)} ${all}")
end
