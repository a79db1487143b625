# Without a declared return type, a `?` makes the function return an Option or a Result.
struct Problem do
  why :: String
end deriving(Debug)

impl From<String> for Problem do
  fn from(why :: String) -> Problem = Problem { why: why }
end

interface Reader do
  fn read(self, text :: String) -> Int ! String
end

struct Base do
  base :: Int
end

impl Reader for Base do
  fn read(self, text) do
    Ok(self.base + number(text)?)
  end
end

fn number(text :: String) -> Int ! String do
  case String.to_int(text) do
    Some(n) -> Ok(n)
    None -> Err("no number: ${text}")
  end
end

fn next(text :: String) = Some(String.to_int(text)? + 1)

fn show(text :: String) do
  let n = number(text)?
  println("number ${n}")
end

fn positive(text :: String) do
  let n = number(text)?
  if n < 0 do
    return ()
  end
  if n == 0 do
    return Err("zero")
  end
  println("positive ${n}")
end

fn both("") = println("nothing")
fn both(text) do
  println("both ${number(text)?}")
end

fn sum([]) = Ok(0)
fn sum((text :: rest)) = Ok(number(text)? + sum(rest)?)

fn each([]) = Ok(())
fn each((text :: rest)) do
  show(text)?
  each(rest)
end

fn converted(text) do
  if text == "" do
    return Err(Problem { why: "empty" })
  end
  Ok(number(text)?)
end

fn first_of(xs) do
  println("first ${List.find(xs, fn x -> x > 1 end)?}")
end

fn main() do
  println("${next("41")} ${next("x")}")
  println("${show("1")} ${show("one")}")
  println("${positive("-1")} ${positive("0")} ${positive("2")} ${positive("two")}")
  println("${both("")} ${both("3")} ${both("three")}")
  println("${sum(["1", "2"])} ${sum(["1", "b", "c"])}")
  println("${each(["4", "5"])} ${each(["4", "e", "5"])}")
  println("${converted("6")} ${converted("")} ${converted("six")}")
  println("${first_of([1, 2])} ${first_of([1])}")
  println("${List.map(["7", "x"], fn text -> Ok(number(text)? * 2) end)}")
  println("${List.map(["8", "x"], fn text -> println("${number(text)?}") end)}")
  println("${Base { base: 10 }.read("5")} ${Base { base: 10 }.read("five")}")
  let local = fn text do
    let n = number(text)?
    Ok(n - 1)
  end
  println("${local("9")} ${local("nine")}")
end
