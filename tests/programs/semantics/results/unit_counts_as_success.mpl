# If the return type is declared as ()!E or ()?, a final () counts as Ok(()) or Some(()).
fn number(text :: String) -> Int ! String do
  case String.to_int(text) do
    Some(n) -> Ok(n)
    None -> Err("no number: ${text}")
  end
end

fn show(text :: String) -> () ! String do
  let n = number(text)?
  println("number ${n}")
end

fn maybe(text :: String) -> ()? do
  println("maybe ${text.to_int()?}")
end

fn positive(text :: String) -> Result<(), String> do
  let n = number(text)?
  if n < 0 do
    return
  end
  if n == 0 do
    return ()
  end
  if n == 1 do
    return println("one")
  end
  if n == 2 do
    return Ok(())
  end
  if n > 9 do
    Err("too much")
  else
    println("positive ${n}")
  end
end

fn choose(n :: Int) -> () ! String do
  case n do
    0 -> println("zero")
    1 -> Err("one")
    2 -> for i in 0..2 do
      println("${i}")
    end
    3 -> if n > 5 do
      Ok(())
    else
      println("three")
    end
    4 -> Ok(())
    _ -> do
      let text = "${n}"
      show(text)
    end
  end
end

fn plain() -> () ! String = println("plain")

fn empty() -> () ! String do
end

fn each([]) -> () ! String = ()
fn each((text :: rest)) do
  show(text)?
  each(rest)
end

fn all(texts :: List<String>) -> () ! String do
  for text in texts do
    show(text)?
  end
end

fn until(n :: Int) -> () ! String do
  if n == 0 do
    println("until")
  else
    until(n - 1)
  end
end

interface Saver do
  fn save(self, text :: String) -> () ! String
end

struct Disk do
  name :: String
end

impl Saver for Disk do
  fn save(self, text) do
    println("${self.name}: ${number(text)?}")
  end
end

fn main() do
  println("${show("1")} ${show("x")}")
  println("${maybe("1")} ${maybe("x")}")
  for text in ["-1", "0", "1", "2", "3", "10", "x"] do
    println("${positive(text)}")
  end
  for n in 0..6 do
    println("${choose(n)}")
  end
  println("${plain()} ${empty()}")
  println("${each(["1", "2"])} ${each(["1", "x", "2"])}")
  println("${all(["1", "2"])} ${all(["1", "x", "2"])}")
  println("${until(100000)}")
  println("${Disk { name: "a" }.save("1")} ${Disk { name: "a" }.save("x")}")
end
