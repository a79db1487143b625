fn main() do
  receive do
    1
    2 -> 3
    _ 4
    a b -> 5
  end
end
