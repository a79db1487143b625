fn main() do
  let name = fn _ -> "any" | 0 -> "zero" end
  let pick = fn a, _ -> a | 0, b -> b | _, _ -> 0 end
  println("${name(0)} ${pick(0, 2)}")
end
