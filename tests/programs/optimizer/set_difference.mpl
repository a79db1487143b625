# The difference with a small set updates an owned set in place, and shares storage with any other.
struct Board do
  open :: Set<Int>
end

fn numbers(count :: Int) -> Set<Int> = Set.from_list((0..count).to_list())

fn drained(open :: Set<Int>, at :: Int) -> Set<Int> do
  if at >= 196 do
    open
  else
    drained(open.difference(Set.from_list([at, at + 1])), at + 2)
  end
end

fn closed(board :: Board, cell :: Int) -> Board do
  %{board | open: board.open.difference(Set.from_list([cell]))}
end

fn main() do
  println("${drained(numbers(200), 0)}")

  let sets = [Set.from_list((0..100).to_list())]
  let all = sets.head()
  let fewer = all.difference(Set.from_list([1])).add(500).remove(2)
  let same = all.difference(Set.new()).add(600)
  println("${all.size()} ${all.contains(1)} ${all.contains(2)} ${all.contains(500)}")
  println("${fewer.size()} ${same.size()} ${all.contains(600)} ${all.difference(all).size()}")

  let start = Board { open: numbers(100) }
  let last = (0..97).reduce(start, closed)
  println("${start.open.size()} ${last.open} ${Json.encode(sets.map(Set.size))}")
end
