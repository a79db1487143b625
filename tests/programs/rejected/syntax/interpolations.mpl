fn main() do
  let x = 1
  println("${}")
  println("#{x x}")
  println("${let y = 2}")
  println("a ${ # a comment")
end
