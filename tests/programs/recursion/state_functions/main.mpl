# A million transitions between state functions use no stack.
import Switch

fn waiting(n :: Int) -> Int do
  receive do
    _ -> 0
    after 0 -> running(n + 1)
  end
end

fn running(n :: Int) -> Int do
  if n < 200_000 do
    waiting(n + 1)
  else
    send(self(), 1)
    Switch.off(0, 1_000_000)
  end
end

fn main() do
  println("${waiting(0)}")
end
