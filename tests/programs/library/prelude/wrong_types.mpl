fn main() do
  println(42)
  println("a", "b")
  println("${compare(:yes, :no)}")
  println("${map(%{1 => 2}, fn k -> k end)}")
  let x = default()
  println("${x == x}")
  print(nil)
end
