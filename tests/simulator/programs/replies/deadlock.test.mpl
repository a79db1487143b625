service Gate do
  call Enter() :: Int do |state, _reply|
    state
  end
end

actor silent() do
  receive do
    _ -> silent()
  end
end

fn enter() = Gate.enter(Gate.start(), timeout: :infinity)

test("two callers wait for ever") do
  Sim.run(1, fn ->
    spawn(enter)
    Process.ask(spawn(silent), fn reply -> reply end, timeout: :infinity) + 1
  end)
end
