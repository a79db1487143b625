# The functions of a cycle of tail calls share one loop, but each keeps its own names.

fn ping(n :: Int, total :: Int) -> Int do
  fn size(k :: Int) -> Int = if k == 0 do
    1
  else
    size(k - 1) + 1
  end
  if n == 0 do
    size(total)
  else
    pong(n - 1, size(total))
  end
end

# Here `size` is a parameter.
fn pong(n :: Int, size :: Int) -> Int = if n == 0 do
  size
else
  pang(n - 1, size * 10)
end

# Here it is the parameter of a closure, and then another function.
fn pang(n :: Int, total :: Int) -> Int do
  let doublers = [fn size -> size * 2 end]
  fn size(k :: Int) -> Int = k + 100
  if n == 0 do
    size(total)
  else
    ping(n - 1, size(doublers.head()(total)))
  end
end

# A recursive function still calls itself after the next function has defined one with its name.
fn first(n :: Int, earlier :: List<Fun(Int) -> Int>) -> List<Int> do
  fn depth(k :: Int) -> Int = if k == 0 do
    0
  else
    depth(k - 1) + 1
  end
  second(n, earlier.append(depth))
end

fn second(n :: Int, earlier :: List<Fun(Int) -> Int>) -> List<Int> do
  fn depth(k :: Int) -> Int = if k == 0 do
    0
  else
    depth(k - 1) + 100
  end
  let all = earlier.append(depth)
  if n == 0 do
    all.map(fn f -> f(3) end)
  else
    first(n - 1, all)
  end
end

fn main() do
  for n in 0..5 do
    println("${ping(n, 1)}")
  end
  println("${first(1, [])}")
end
