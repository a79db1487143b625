# An expression that can only produce Never can be used at any type.
@python("sys.exit") fn quit(status :: Int) -> Never

fn fail(reason :: String) -> Never = panic(reason)

fn safe(n :: Int) -> Result<Int, Never> = Ok(n)

fn absurd(x :: Never) -> Int = x

fn checked(n :: Int) -> Int ! String do
  let value = safe(n)?
  if value > 3 do
    safe(value)
  else
    Err("small")
  end
end

fn serve() -> Never do
  while true do
    break
  end
end

fn main() do
  let number = if false do
    quit(1)
  else
    1
  end
  let parse :: Fun(String) -> Int = fail
  let value = case safe(2) do
    Ok(n) -> n
    Err(error) -> absurd(error)
  end
  println("${number} ${value} ${checked(4)} ${List.map([], parse)}")
  println(String.to_upper(serve()))
end
