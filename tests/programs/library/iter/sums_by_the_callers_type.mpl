# In a generic function, an empty sum is the zero of the caller's element type.

fn total(it) = Iter.sum(it)

fn none() -> List<Float> = []

fn main() do
  println("${total(Iter.from(none()))} ${Iter.sum(Iter.from(none()))}")
  let s = Iter.sum
  println("${s(Iter.from(none()))} ${s(Iter.from([1, 2]))}")
  println("${List.map([Iter.from(none())], Iter.sum)}")
end
