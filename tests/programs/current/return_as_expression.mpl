struct Point do
  x :: Int
  y :: Int
end

fn say(n :: Int) -> Int do
  println("evaluated ${n}")
  n
end

fn add3(a :: Int, b :: Int, c :: Int) -> Int = a + b + c

fn with_or(ok :: Bool) -> Int do
  ok or (return 0)
  1
end

fn with_and(bad) do
  let _ = bad and return "bad"
  "good"
end

fn in_argument() -> Int = add3(say(1), return say(2), say(3))

fn in_let() -> Int do
  let x = return 2
  x + say(9)
end

fn in_typed_let() -> Int do
  let x :: String = return 3
  String.length(x)
end

fn in_pattern_let() -> Int do
  let (a, b) = return 4
  a + b
end

fn whole_body() = return ()

fn without_value() do
  println("${(say(1), return, say(2))}")
end

fn in_arithmetic() -> Int = say(1) + (return 5) * say(2)

fn takes_the_rest() -> Int = 100 + return 2 * 3

fn in_comparison() -> Int = if say(1) < (return 7) do
  0
else
  1
end

fn in_negation() -> Int = -(return 8)

fn in_concatenation() -> String = "${say(1)}" <> (return "nine") <> "${say(2)}"

fn in_cons() -> List<Int> = say(1) :: (return [10])

fn in_pipe() -> Int = say(1)
  |> add3(return 11, say(2))

fn as_piped_value() -> Int = (return 12)
  |> add3(say(1), say(2))

fn in_list() -> Int = List.length([say(1), return 13, say(2)])

fn in_map() -> Int = Map.size(%{say(1) => say(2), say(3) => return 14})

fn in_struct() -> Int = Point {
  y: say(1),
  x: return 15
}.x

fn in_update(p :: Point) -> Int = %{p | x: say(1), y: return 16}.x

fn in_json() -> String = json { a: say(1), b: return "17" }

fn in_interpolation() -> String = "${say(1)} ${return "18"} ${say(2)}"

fn in_index() -> Int = [say(1)][return 19]

fn in_variant() -> Int? = Some(return None)

fn as_subject() -> Int = case return 20 do
  Some(n) -> n
  None -> 0
end

fn as_receiver() -> Int = (return 21).x

fn as_callee() -> Int = (return 22)(say(1))

fn twice() -> Int = return return 24

fn in_while() -> Int do
  while (return 25) do
    say(1)
  end
  0
end

fn as_source() -> Int do
  for n in (return 26) do
    say(n)
  end
  0
end

fn first_even(numbers :: List<Int>) -> Int do
  let odd = for n in numbers do
    add3(n, 0, if n % 2 == 1 or return n do
      0
    else
      1
    end)
  end
  -List.length(odd)
end

fn count_down(n :: Int) -> Int = add3(1, 1, if n == 0 or (return count_down(n - 1)) do
  1
else
  0
end)

fn copy(numbers :: List<Int>) -> List<Int> = case numbers do
  [] -> []
  head :: tail -> head :: (if head > 0 or (return [0]) do
    copy(tail)
  else
    []
  end)
end

fn ping(n :: Int) -> Bool = n > 0 and (return pong(n - 1))

fn pong(n :: Int) -> Bool = n == 0 or (return ping(n - 1))

fn wraps_unit(ok :: Bool) -> () ! String do
  ok and (return)
  Err("refused")
end

fn main() do
  println("${with_or(true)} ${with_or(false)} ${with_and(true)} ${with_and(false)}")
  println("${in_argument()} ${in_let()} ${in_typed_let()} ${in_pattern_let()} ${whole_body()}")
  without_value()
  println("${in_arithmetic()} ${takes_the_rest()} ${in_comparison()} ${in_negation()}")
  println("${in_concatenation()} ${in_cons()} ${in_pipe()} ${as_piped_value()} ${in_list()}")
  println("${in_map()} ${in_struct()} ${in_update(Point { x: 0, y: 0 })} ${in_json()}")
  println("${in_interpolation()} ${in_index()} ${in_variant()} ${as_subject()} ${as_receiver()}")
  println("${as_callee()} ${twice()} ${in_while()} ${as_source()}")
  println("${first_even([1, 4, 6])} ${first_even([1, 3])}")
  println("${count_down(300_000)} ${copy([1, 2, -1, 3])} ${ping(300_001)}")
  println("${wraps_unit(true)} ${wraps_unit(false)}")
  println("${List.map([1, -2, 3], fn n -> n > 0 and (return false) or true end)}")
  println("${List.reduce([1, 2, 3], 0, fn sum, n -> add3(sum, return sum + n * 10, 0) end)}")
  let clauses = fn 0 -> return "zero" | _ -> "other" end
  println("${clauses(0)} ${clauses(1)}")
end
