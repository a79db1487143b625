interface Visitor do
  fn visit(self, action :: Fun(Int) -> ()) -> String
end

struct Pair do
  a :: Int
  b :: Int
end

impl Visitor for Pair do
  fn visit(self, action :: Fun(Int) -> ()) -> String = "${[action(self.a), action(self.b)]}"
end

type Handler do
  Handler(Fun(Int) -> ())
end

fn show(action :: Fun(Int) -> ()) = println("${action(1)} ${action(2) == ()}")

fn each<T>(action :: Fun(T) -> (), items :: List<T>) -> List<()> = List.map(items, action)

fn text(action :: Fun(String) -> ()) = println("${action("[1]")}")

fn double(n :: Int) -> Int = n * 2

fn same(x) = x

fn any_result<R>(action :: Fun(Int) -> R) = show(action)

fn squares(items) = each(fn n -> n * n end, items)

fn late(visitor) = visitor.visit(fn n -> n + 1 end)

fn countdown(n :: Int) do
  if n > 0 do
    let _ = each(countdown, [n - 1])
  end
  n
end

fn checked(n :: Int) -> Int ! String = if n > 1 do
  Err("large")
else
  Ok(n)
end

fn main() do
  show(fn n ->
    println("called with ${n}")
    n
  end)
  show(double)
  show(same)
  show(Int.to_string)
  show(Some)
  show(fn 1 -> "one" | _ -> "more" end)
  show(if double(1) == 2 do
    double
  else
    same
  end)
  let local = fn n -> (n, n) end
  show(local)
  double
    |> show
  show() do |n|
    [n]
  end
  show(fn n do let _ = checked(n) end)
  show(fn n ->
    if n > 1 do
      "large"
    else
      "small"
    end
  end)
  show(fn n do
    if n > 1 do
      return [n]
    end
    []
  end)
  any_result(double)
  println("${each(fn n -> n + n end, [1, 2])} ${squares([3])} ${squares([1.5])}")
  println("${[1] |2> each(double)}")
  let pair = Pair {
    a: 1,
    b: 2
  }
  println("${pair.visit(double)} ${visit(pair, double)} ${Pair.visit(pair, double)} ${late(pair)}")
  case Handler(double) do
    Handler(action) -> println("${action(4)}")
  end
  text(fn document :: Json -> Json.pretty(document) end)
  println("${[1, 2].reduce((), fn _unit, n -> n end)} ${countdown(2)}")
end
