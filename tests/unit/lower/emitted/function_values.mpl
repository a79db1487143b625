# In a program that can be a node, the functions that may be sent come from factories.

fn double(n :: Int) -> Int = 2 * n

fn labeller(value) = fn -> Json.encode(value) end

fn main() do
  let (node, step) = (Node.self(), 2)
  fn countdown(n) = if n <= 0 do
    n
  else
    countdown(n - step)
  end
  println("${[1, 2].map(fn n -> n + step end)}")
  println("${Node.call(node, fn n -> countdown(n) + step end, 1)}")
  println("${Node.call(node, double, 1)} ${Node.call(node, Some, 1)}")
  println("${Node.call(node, labeller(step))}")
end
