# A range has the methods of `Iter`, also if the type of the receiver is generic.

fn total(x) = x.sum()

fn rest(x) = x.skip(1).collect()

fn each(x) do
  for y in x.skip(1) do
    print("${y} ")
  end
end

fn small(x) = x.take_while(fn n -> n < 3 end)

fn first(x) = x.skip(1).next()

fn main() do
  let huge = 0..9_000_000_000_000_000_000
  println("${(1..10).map(fn n -> n * 2 end).sum()} ${(1..4).sum()} ${(1..4).count()}")
  println("${huge.skip(2).take(3).collect()} ${huge.find(fn n -> n > 4 end)}")
  println("${huge.any(fn n -> n > 4 end)} ${huge.all(fn n -> n < 4 end)}")
  println("${huge.zip(["a"]).collect()} ${huge.enumerate().take(1).collect()}")
  println("${huge.chunk(2).take(2).collect()} ${huge.take_while(fn n -> n < 2 end).collect()}")
  println("${huge.flat_map(fn n -> [n, n] end).take(3).collect()}")
  println("${huge.iter().map(fn n -> n * n end).take(3).collect()}")
  println("${(1..4).reduce(0, fn a, n -> a + n end)} ${(1..4).collect()} ${(3..1).sum()}")
  println("${1..4 |> Range.sum()} ${1..4 |> Iter.sum()} ${(1..4).filter(fn n -> n > 1 end)}")
  println("${total(1..4)} ${total([1.5])} ${total([1].iter())}")
  println("${rest(1..4)} ${rest(["a", "b"].iter())} ${small(huge).collect()} ${first(1..4)}")
  each([1, 2].iter())
  each(1..4)
  println("")
end
