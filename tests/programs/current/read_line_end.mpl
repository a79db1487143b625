fn count(lines :: Int) -> Int do
  case IO.read_line() do
    Ok(line) -> do
      println(line.inspect())
      count(lines + 1)
    end
    Err(error) -> do
      println(error)
      lines
    end
  end
end

fn main() do
  println("${count(0)}")
  println("${IO.read_line()} ${IO.next_line()}")
end
