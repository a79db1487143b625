fn main() -> Result<(), String> do
  println("before")
  Err("no")
end
