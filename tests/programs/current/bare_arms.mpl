type Shape<T> do
  Dot
  Circle(Int)
  Box(Int, Float)
  Marked(T)
end

fn coded(result :: Int ! String) -> Int ! Int do
  case result do
    Ok(cups)
    Err(_) -> Err(0)
  end
end

fn shown(result :: Int ! String) -> String ! String do
  match result do
    Ok(n) -> Ok("${n}!")
    Err(error)
  end
end

fn map_option(option, f) do
  case option do
    None
    Some(value) -> Some(f(value))
  end
end

fn marked(shape :: Shape<Int>) -> Shape<String> do
  case shape do
    Shape.Dot
    Shape.Circle(radius) when radius > 0
    Circle(_) -> Dot
    Box(width, 0.5)
    Box(_, _) -> Box(0, 0.0)
    Marked(n) -> Marked("no. ${n}")
  end
end

fn nested(result :: Result<Int?, String>) -> Result<Int?, Int> do
  case result do
    Ok(Some(-1))
    Ok(Some(n)) -> Ok(Some(n * 2))
    Ok(None)
    Err(text) -> Err(String.length(text))
  end
end

fn without_value(result :: () ! String) -> () ! Int do
  case result do
    Ok(nil)
    Err(_) -> Err(1)
  end
end

fn clamp(n :: Int) -> Int do
  case n do
    0
    small when small < 10
    _ -> 10
  end
end

fn after_lines(result :: Int ! String) -> Int ! Int do
  case result do
    Err(error) ->
      println(error)
      Err(0)
    # A comment does not hide the indentation.
    Ok(0)
    Ok(n)
  end
end

fn none_after_lines(option :: Int?) -> String? do
  case option do
    Some(n) ->
      let text = "${n}"
      Some(text)
    None
  end
end

fn guard_after_lines(n :: Int) -> Int do
  case n do
    0 ->
      let one = 1
      one
    n when n > 0
    _ -> 0
  end
end

fn statement_stays(result :: Int ! String) -> Int ! String do
  case result do
    Ok(n) ->
      let n = n + 1
      Ok(n)
    Err(error)
  end
end

fn propagates(text :: String) -> Int ! String do
  let n = Option.ok_or(String.to_int(text), "no number")?
  case coded(Ok(n)) do
    Ok(n)
    Err(_) -> Err("coded")
  end
end

fn literals(text, atom, flag) do
  let text = case text do
    "a"
    _ -> "other"
  end
  let atom = case atom do
    :ok
    _ -> :error
  end
  let flag = case flag do
    true
    false
  end
  "${text} ${atom} ${flag}"
end

fn main() do
  println("${coded(Ok(2))} ${coded(Err("cold"))} ${shown(Ok(2))} ${shown(Err("cold"))}")
  println("${map_option(Some(1), fn n -> "<${n}>" end)} ${map_option(None, fn n -> n + 1 end)}")
  println("${List.map([Dot, Circle(1), Circle(0), Box(2, 0.5), Box(2, 1.5), Marked(7)], marked)}")
  println("${List.map([Ok(Some(-1)), Ok(Some(2)), Ok(None), Err("abc")], nested)}")
  println("${without_value(Ok(()))} ${List.map([0, 5, 50], clamp)}")
  println("${List.map([Ok(0), Ok(1), Err("late")], after_lines)}")
  println("${none_after_lines(Some(1))} ${none_after_lines(None)}")
  println("${List.map([0, 5, -5], guard_after_lines)} ${statement_stays(Ok(1))}")
  println("${propagates("4")} ${propagates("x")}")
  println("${literals("a", :ok, true)} ${literals("b", :no, false)}")
end
