fn drain(items :: Iter<Int>, total :: Int) -> Int do
  case Iter.next(items) do
    Some(n) -> drain(items, total + n)
    None -> total
  end
end

fn main() do
  let items = Iter.from([1, 2])
    |> Iter.map(fn n -> n * 10 end)
  println("${Iter.next(items)} ${items.next()} ${Iter.next(items)} ${items |> Iter.next()}")
  println("${drain(Iter.from(1..5), 0)} ${Iter.next(Iter.from(%{"a" => 1}))}")
  println("${List.map([Iter.from(["a"]), Iter.from([])], Iter.next)}")
end
