struct Task do
  done :: Bool
  name :: String
end deriving(Eq, Ord, Display)

type Flag do
  Flag(Bool)
end

fn largest<T>(a :: T, b :: T) -> T where T: Ord = if a < b do
  b
else
  a
end

fn relations(a :: Bool, b :: Bool) = "${a < b} ${a <= b} ${a > b} ${a >= b} ${compare(a, b)}"

fn generic(a, b) = "${a < b} ${a <= b} ${a > b} ${a >= b} ${a.compare(b)}"

fn main() do
  for a in [false, true] do
    for b in [false, true] do
      println("${relations(a, b)} ${relations(a, b) == generic(a, b)}")
    end
  end
  println("${false < true} ${true.lt(false)} ${(1 > 2) < (2 > 1)} ${(1 < 2 and 3 < 2) >= true}")
  let flags = [true, false, true]
  println("${List.sort(flags)} ${List.min(flags)} ${List.max(flags)} ${largest(false, true)}")
  println("${List.sort(flags, fn a, b -> compare(b, a) end)}")
  let numbers = [1, 2, 3, 4]
  println("${numbers.sort_by(fn n -> n % 2 == 1 end)} ${numbers.max_by(fn n -> n > 2 end)}")
  println("${Some(false) < Some(true)} ${(true, 1) < (false, 2)} ${[false] < [true]}")
  println("${List.sort([Task { done: true, name: "a" }, Task { done: false, name: "b" }])}")
  println("${Flag(false) < Flag(true)}")
end
