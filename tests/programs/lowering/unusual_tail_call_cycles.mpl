fn tick() -> String = if List.length(Env.args()) > 0 do
  tock()
else
  "no parameters"
end

fn tock() -> String = tick()

# The merged loop has a variable called `turn`, and tests it after the inner loop.
fn search(n :: Int) -> Int do
  fn turn() = 5
  for i in 0..n do
    if i == 9 do
      return restart(n)
    end
  end
  if n == 0 do
    restart(10)
  else
    turn()
  end
end

fn restart(n :: Int) -> Int = if n > 9 do
  search(1)
else
  0
end

fn main() do
  fn ping() -> String = if List.length(Env.args()) > 0 do
    pong()
  else
    "local"
  end
  fn pong() -> String = ping()
  println("${tock()} ${pong()} ${search(3)}")
end
