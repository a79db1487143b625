@step fn prepare() = ()

# A record does not protect an interruptible step from a cancellation, although it has begun.
@step(concurrency: 1, per: tenant, total_concurrency: 2, interruptible: true)
fn deliver(tenant :: Int) do
  Sim.note(Workflow.id(), "old")
  Timer.sleep(Random.int(0..400))
  if Sim.history(Workflow.id()).length() == 1 and tenant == 0 do
    Workflow.retry("busy")
  end
end

@workflow pub fn job(tenant :: Int) do
  prepare()
  deliver(tenant)
end
