fn main() do
  case x do
    Some(n) -> println("a")
      println("b")
    None -> println("c")
      IO.eprintln(x)
  end
  Math.max(
    0,
    return 2
  )
end
