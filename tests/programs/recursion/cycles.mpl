# Mutually recursive tail calls use constant stack space.
fn even(n :: Int) -> Bool = if n == 0 do
  true
else
  odd(n - 1)
end

fn odd(n :: Int) -> Bool = if n == 0 do
  false
else
  even(n - 1)
end

fn first(n :: Int, made) do
  if n == 0 do
    List.map(made, fn f -> f() end)
  else
    second(made ++ [fn -> n end], n)
  end
end

fn second(made, count :: Int) do
  let red = count * 10
  third(count - 1, made ++ [fn -> red end], :red)
end

fn third(n :: Int, made, colour :: Atom) do
  let atom_red = if colour == :red do
    1
  else
    2
  end
  if atom_red == 1 do
    first(n, made)
  else
    []
  end
end

fn swap(a :: Int, b :: Int, n :: Int) -> String do
  if n == 0 do
    "${a} ${b}"
  else
    swap_back(b, a, n - 1)
  end
end

fn swap_back(a :: Int, b :: Int, n :: Int) -> String do
  b
    |> swap(a, n)
end

fn ping(n :: Int, me :: Pid<Int>) -> Int do
  send(me, n)
  pong(n, me)
end

fn pong(n :: Int, me :: Pid<Int>) -> Int do
  Timer.sleep(0)
  if n == 0 do
    7
  else
    ping(n - 1, me)
  end
end

fn local(n :: Int) -> String do
  fn even_here(k) do
    if k == 0 do
      "even"
    else
      odd_here(k - 1)
    end
  end
  fn odd_here(k) do
    if k == 0 do
      "odd"
    else
      even_here(k - 1)
    end
  end
  even_here(n)
end

fn walk(xs :: List<Int>, total :: Int) -> Int do
  case xs do
    [] -> total
    0 :: rest -> skip(rest, total)
    x :: rest -> walk(rest, total + x)
  end
end

fn skip(xs :: List<Int>, total :: Int) -> Int do
  case xs do
    [] -> 0 - total
    0 :: rest -> walk(rest, total)
    _ :: rest -> skip(rest, total)
  end
end

fn unit_a(n :: Int) do
  if n > 0 do
    unit_b(n - 1)
  end
end

fn unit_b(n :: Int) do
  for i in 0..n do
    if i == 99999 do
      return unit_a(5)
    end
  end
  unit_a(n)
end

fn text<T>(x :: T, n :: Int) -> String where T: Display do
  if n == 0 do
    "${x}"
  else
    text_too(x, n - 1)
  end
end

fn text_too<T>(x :: T, n :: Int) -> String where T: Display do
  text(x, n)
end

fn fails(n :: Int) -> Int do
  if n == 0 do
    1 / n
  else
    fails_too(n - 1)
  end
end

fn fails_too(n :: Int) -> Int do
  fails(n)
end

fn main() do
  println("${even(1000000)} ${odd(1000000)}")
  println("${first(3, [])}")
  println(swap(1, 2, 300001))
  println("${ping(3, self())}")
  println("${local(300001)}")
  println("${walk([1, 2, 0, 5, 6, 0, 7], 0)} ${walk([1, 0, 5], 0)}")
  println("${unit_a(300)}")
  println("${text(5, 300000)} ${text("a", 3)}")
  println("${List.map([1, 2, 3], odd)}")
  println("${fails(300000)}")
end
