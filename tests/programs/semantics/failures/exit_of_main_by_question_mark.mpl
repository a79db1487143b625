# An early return of an `Err` from main exits the program with that error.
fn parse(text) -> Int ! String do
  case String.to_int(text) do
    Some(n) -> Ok(n)
    None -> Err("no number: ${text}")
  end
end

fn main() do
  let a = parse("4")?
  println("${a}")
  let b = parse("x")?
  println("never ${b}")
end
