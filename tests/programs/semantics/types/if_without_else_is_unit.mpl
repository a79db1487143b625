# An `if` without `else` evaluates to `()`, and its tail calls need no stack.

fn five() = 5

fn last(n) do
  if n > 0 do
    five()
  else if n < 0 do
    let x = five()
  end
end

fn generic(f) do
  if true do
    f()
  end
end

fn count(n) do
  if n >= 0 do
    case n do
      0 -> five()
      _ -> count(n - 1)
    end
  end
end

fn main() do
  let value = if true do
    five()
  end
  println("${value} ${value == ()} ${last(1)} ${last(-1)} ${generic(five)} ${count(1_100_000)}")
  let mapped = List.map([1, 2], fn n ->
    if n > 1 do
      five()
    end
  end)
  let looped = for n in [1, 2] do
    if n > 1 do
      five()
    end
  end
  println("${mapped} ${looped}")
end
