fn show(result :: Int ! String) -> Int ! String do
  case result do
    Ok(n) -> println("${n}")
    Err(error)
  end
  Ok(0)
end

fn main() = println("${show(Ok(1))}")
