# After a `?`, each final branch is a return point, and a branch of type () counts as Ok(()).
fn number(text :: String) -> Int ! String do
  case String.to_int(text) do
    Some(n) -> Ok(n)
    None -> Err("no number: ${text}")
  end
end

fn even(n, s) do
  if n == 0 do
    return Ok(true)
  end
  number(s)?
  odd(n - 1, s)
end

fn odd(n, s) do
  if n == 0 do
    return Ok(false)
  end
  number(s)?
  even(n - 1, s)
end

fn countdown(n, s) do
  number(s)?
  if n > 0 do
    countdown(n - 1, s)
  else
    println("zero")
  end
end

fn walk(xs) do
  case xs do
    [] -> ()
    x :: rest -> do
      println("walk ${number(x)?}")
      walk(rest)
    end
  end
end

fn choose(s) do
  let n = number(s)?
  case n do
    0 -> println("zero")
    1 -> Err("one")
    2 -> for i in 0..2 do
      println("${i}")
    end
    3 -> if s == "3" do
      println("three")
    else
      return Err("odd")
    end
    _ -> println("many ${number("${n}0")?}")
  end
end

fn main() do
  println("${even(10, "1")} ${odd(10, "1")} ${even(10, "x")}")
  println("${countdown(2, "1")} ${countdown(2, "c")} ${countdown(100000, "1")}")
  println("${walk(["1", "2"])} ${walk(["1", "w", "2"])}")
  println("${choose("0")} ${choose("1")} ${choose("2")} ${choose("3")} ${choose("x")}")
end
