# Machines and workloads that the planted bugs share. They follow samples/shop.

pub fn machines() = ["a", "b", "c"]

pub fn any_machine() = machines().get(Random.int(0..3))

pub fn serve() do
  Node.start_from_env().unwrap()
  Timer.sleep(86400000)
end

pub fn start(main) do
  for name in machines() do
    Sim.start(name, main)
  end
end

# Run `action` on random machines until one of them answers, as a load balancer would.
pub fn retry(action) do
  case Sim.on(any_machine(), fn -> Service.attempt(action) end) do
    Ok(Ok(value)) -> value
    _ -> do
      Timer.sleep(100)
      retry(action)
    end
  end
end

fn repeat(step, number :: Int) -> Int do
  step(number)
  Timer.sleep(Random.int(0..400))
  if Sim.history("chaos") == [] do
    repeat(step, number + 1)
  else
    number
  end
end

# Call `step(1)`, `step(2)` and so on, about five times a second, during `ms` of faults.
pub fn during_chaos(ms :: Int, step) -> Int do
  let _ = Job.async(fn ->
    Sim.chaos(ms)
    Sim.note("chaos", "over")
  end)
  repeat(step, 1)
end

pub fn texts(key :: String) = Sim.history(key).map(fn ((_, text)) -> text end)
