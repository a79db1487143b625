# Function-valued fields that have the same names as methods of runtime values.

struct Steps do
  adopt :: Fun(List<Int>) -> List<Int>
  prepend :: Fun(Int) -> List<Int>
end

fn main() do
  let steps = Steps {
    adopt: fn xs -> xs.reverse() end,
    prepend: fn n -> [n, n] end
  }
  println("${(steps.adopt)([1, 2, 3]).map(fn n -> n * 2 end)}")
  println("${[[1, 2], [3, 4]].flat_map(fn pair -> (steps.adopt)(pair) end)}")
  println("${for n in (steps.adopt)([1, 2]) do n end} ${[0] ++ (steps.adopt)([7])}")
  println("${(steps.prepend)(5).filter(fn n -> n > 4 end)}")
end
