let (None, size) = (String.to_int("none"), 2)

fn main() do
  println("${size} ${String.to_int("none") == None}")
end
