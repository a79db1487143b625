pub fn collatz(n :: Int) -> Int = if n % 2 == 0 do
  collatz(n / 2)
else
  collatz(3 * n + 1)
end

pub fn on_a_machine() do
  Sim.note("state", "started")
end

pub fn nowhere() do
  Sim.note("state", "unreachable")
end
