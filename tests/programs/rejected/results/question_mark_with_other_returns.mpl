fn next(s :: String) = String.to_int(s)? + 1

fn sign(s :: String) do
  if s == "" do return 0 end
  let n = number(s)?
  if n < 0 do return -1 end
  1
end

fn number(s :: String) -> Int!String do
  case String.to_int(s) do
    Some(n) -> Ok(n)
    None -> Err(s)
  end
end

fn mixed(s :: String) do
  let n = number(s)?
  let m = String.to_int(s)?
  Ok(n + m)
end

fn half(s :: String) do
  if s == "" do return () end
  Ok(number(s)? / 2)
end

fn all(texts) do
  case texts do
    [] -> 0
    text :: rest -> do
      number(text)?
      all(rest)
    end
  end
end

fn wrong(o) do
  let n = o?
  o + 1
end

interface Sized do
  fn size(self) -> Int
end

struct Box do
  text :: String
end

impl Sized for Box do
  fn size(self) do
    number(self.text)?
  end
end

service Counter do
  fn init(start :: Int) do
    start
  end

  call add(text :: String) do |state|
    let n = number(text)?
    (state + n, state)
  end

  cast reset(text :: String) do |_state|
    number(text)?
  end
end

let limit = number("5")?

fn main() do
  println("${next("x") + 1}")
  println("${List.map(["a"], fn s -> number(s)? + 1 end)}")
end
