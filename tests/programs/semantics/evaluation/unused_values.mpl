# When a value is unused, its branches may have different types.
fn greet(c :: Bool) -> () do
  for x in [1, 2] do
    if c do
      println("greet ${x}")
    else
      x
    end
  end
end

fn each([]) = ()
fn each(xs) do
  for x in xs do
    println("each ${x}")
  end
end

fn other(xs) do
  for x in xs do
    println("other ${x}")
  end
end
fn other(xs, c) do
  case xs do
    [] -> println("nothing")
    _ -> for x in xs do
      println("${c} ${x}")
    end
  end
end

fn branches(c) do
  if c do
    for x in [1] do
      x
    end
  else
    println("no loop")
  end
end

fn squares(xs) do
  for x in xs do
    x * x
  end
end

fn number(text :: String) -> Int ! String do
  case String.to_int(text) do
    Some(n) -> Ok(n)
    None -> Err("no number: ${text}")
  end
end

fn all(texts) do
  let n = number("5")?
  for text in texts do
    println("${n} ${text}")
  end
end

fn early(c) do
  if c do
    return for x in [1] do
      println("early ${x}")
    end
  end
  println("late")
end

actor worker(boss) do
  case boss do
    _ when false -> 5
    _ -> send(boss, "sent")
  end
  if true do
    send(boss, "end")
  else
    "never"
  end
end

fn main() do
  let c = List.length([1]) == 1
  if c do
    println("a")
  else
    Process.register("x", self())
  end
  case 5 do
    5 -> println("five")
    _ -> 7
  end
  let n = 2
  if c do
    if n == 3 do
      "three"
    else
      n
    end
  else if n == 2 do
    println("two")
  else
    :other
  end
  for x in [1] do
    if c do
      1
    else
      "a"
    end
    case x do
      1 -> println("one")
      _ -> "other"
    end
  end
  println("${greet(c)} ${each([])} ${each([1])} ${other([2])} ${other([], c)} ${other([3], c)}")
  println("${branches(true)} ${branches(false)} ${squares([1, 2, 3])} ${all(["x"])}")
  println("${early(true)} ${early(false)}")
  spawn(worker, self())
  receive do
    "sent" -> println("sent")
    _ -> 1.5
  end
  let text = receive do
    text -> text
  end
  let show = fn xs ->
    for x in xs do
      x + 1
    end
  end
  println("${text} ${show([1])}")
  if c do
    Process.register("x", self())
  else
    println("b")
  end
end
