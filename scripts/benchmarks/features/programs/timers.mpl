# Start timers, cancel half of them, and await the others.
fn await_all(left :: Int, sum :: Int) -> Int do
  if left == 0 do
    sum
  else
    receive do
      i -> await_all(left - 1, sum + i)
    end
  end
end

fn run(n :: Int) -> String do
  for i in 0..n do
    let timer = Timer.start(
      self(),
      if i % 2 == 0 do
        1
      else
        60000
      end,
      i
    )
    if i % 2 == 1 do
      Timer.cancel(timer)
    end
  end
  "${await_all(n / 2, 0)}"
end

fn main() = println(run(Env.args().head().to_int().unwrap()))
