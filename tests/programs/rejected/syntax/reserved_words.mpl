fn main() do
  let json = 1
  let type = 2
  let in = 3
  let x = self.link
  let y = x.end
  println("x")
end
