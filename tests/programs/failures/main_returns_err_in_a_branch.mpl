# The final branches of `main` may have different types, and an `Err` is still reported.
fn number(text :: String) -> Int ! String do
  case String.to_int(text) do
    Some(n) -> Ok(n)
    None -> Err("no number: ${text}")
  end
end

fn main() do
  let n = number("5")?
  if n > 3 do
    println("${n}")
    Err("${n} is too much")
  else
    println("enough")
  end
end
