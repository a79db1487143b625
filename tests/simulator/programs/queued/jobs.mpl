@step fn prepare() = ()

@step(concurrency: 1) fn post(_tenant :: Int, text :: String) do
  Sim.note(Workflow.id(), text)
  Timer.sleep(Random.int(0..400))
end

@workflow pub fn job(tenant :: Int) do
  prepare()
  post(tenant, "new")
end
