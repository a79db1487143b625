# An `Err` returned from `main` is reported, because no caller can handle it.
fn main() do
  println("before")
  println(File.read("no/such/file.txt")?)
end
