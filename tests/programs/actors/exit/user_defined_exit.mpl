# A user-defined `exit` shadows the one in the standard library.
interface Leaving do
  fn exit(self) -> String
end

struct Door do
  n :: Int
end

impl Leaving for Door do
  fn exit(self) = "door ${self.n}"
end

fn later() do
  fn go() = exit(4)
  fn exit(n) = n + 1
  go()
end

fn main() do
  println(exit(Door { n: 3 }))
  println("${later()}")
  let exit = fn n -> n * 2 end
  println("${exit(4)}")
end
