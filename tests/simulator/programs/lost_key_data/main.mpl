import Lots

fn main() do
  Node.start_from_env().unwrap()
  Sim.note("started", Node.self())
end
