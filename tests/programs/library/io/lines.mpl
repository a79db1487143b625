fn sum(total) do
  case IO.read_line() do
    Ok("") -> sum(total)
    Ok(line) -> case String.to_int(line) do
      Some(n) -> sum(total + n)
      None ->
        println("not a number: ${line}")
        sum(total)
    end
    Err(_) -> total
  end
end

fn main() do
  println("${sum(0)}")
end
