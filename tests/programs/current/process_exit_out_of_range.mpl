# A status outside 0 to 255 becomes 1.

fn main() do
  println("flushed")
  Process.exit(256)
  println("not reached")
end
