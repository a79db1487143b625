let increment = fn n -> n + 1 end

# Its result is wrapped in `Ok` implicitly.
fn save(n :: Int) -> () ! String do
  println("saved ${n}")
end

fn is_kept(key :: Int, value :: Int) -> Bool = key > 0 or %{1 => value}.filter(is_held).size() > 0

fn is_held(key :: Int, value :: Int) -> Bool = key > 0 or %{1 => value}.filter(is_kept).size() > 0

fn pause(ms :: Int) = Timer.sleep(ms)

fn main() do
  # This function suspends, and so may every call of a function value with one parameter.
  spawn(fn -> [1].map(pause) end)
  pause(0)
  println("${[1].map(save)} ${[1].map(fn n -> increment(n) end)} ${is_kept(0, 1)}")
end
