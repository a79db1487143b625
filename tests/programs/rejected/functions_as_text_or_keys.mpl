struct Route do
  handler :: Fun(Int) -> Int
end

fn double(n :: Int) = n * 2

fn show(value) = "${value}"

fn index(key) = Map.put(%{}, key, 1)

fn main() do
  println(show(double))
  println("${[double]}")
  println(show(Some((1, double))))
  let _ = index(double)
  let _ = Set.add(Set.new(), double)
  let _ = %{double => 1}
  let _ = Map.put(%{}, "a function as a value", double)
  println(show(Route { handler: double }))
end
