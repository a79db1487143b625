# Function types in the notation that diagnostics use, and `?` and `!` after parentheses.
fn apply(f :: (Int) -> Int, x :: Int) -> Int = f(x)

fn nothing(x :: Int) -> () ! String = if x > 0 do
  Ok(())
else
  Err("neg")
end

fn pair(x :: Int) -> (Int, String) ! String = if x > 0 do
  Ok((x, "a"))
else
  Err("neg")
end

fn maybe(x :: Int) -> (Int, String)? = if x > 0 do
  Some((x, "a"))
else
  None
end

fn curried(x :: Int) -> (Int) -> Int = fn y -> x + y end

fn two(f :: (Int, Int) -> Int) = f(1, 2)

fn thunk(f :: () -> Int) = f()

struct Holder do
  run :: (Int) -> String
end

type Op = (Int, Int) -> Int

fn closure_param() do
  let f = fn (g :: (Int) -> Int) -> g(1) end
  f(fn x -> x + 1 end)
end

fn main() do
  let g :: (Int) -> Int = fn x -> x * 2 end
  println(
    "${apply(g, 4)} ${nothing(1)} ${nothing(0)} ${pair(1)} ${pair(0)} ${maybe(1)} ${maybe(0)}"
  )
  println("${curried(1)(2)} ${two(fn a, b -> a + b end)} ${thunk(fn -> 7 end)}")
  println(Holder { run: fn n -> "n${n}" end }.run(3))
  println("${closure_param()}")
  let opt :: ((Int) -> Int)? = Some(g)
  let list :: List<(Int) -> Int> = [g]
  println("${list.length()}")
  let swapped = fn x :: (Int, Int) -> x end
  let chosen = fn x :: (Int, Int) when x == (1, 2) -> x | y -> y end
  let called = fn f :: (Int) -> Int -> f(1) end
  println("${swapped((1, 2))} ${chosen((1, 2))} ${called(g)}")
end
