# A node with a different cookie, so all connections to it fail.

fn main() do
  Node.start("worker@localhost:4001", "another cookie")
  println("partner is up")
end
