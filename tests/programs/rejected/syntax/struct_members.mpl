struct A do
  a :: Int, b :: Int
end

struct B do
  a : Int
end

struct C do
  a = 1
end

struct D do
  table
end

fn main() do
  println("x")
end
