# The workers of a document service with many tenants. ../README.md shows how to run them.

@step(concurrency: 2, per: tenant, retries: 1)
@python("tasks.extract")
fn extract(tenant :: String, name :: String, ms :: Int)

@step(on: "gpu") @python("gpu_tasks.embed") fn embed(tenant :: String, name :: String)

# A job that has used up its retries fails, and does not wait for an operator.
@workflow pub fn process(tenant :: String, name :: String, ms :: Int) -> () ! String do
  Workflow.attempt(fn ->
    extract(tenant, name, ms)
    if name.ends_with(".png") do
      embed(tenant, name)
    end
  end)
end

# Each submission replaces the timer, so only the last one of a burst becomes a job.
@entity service Debouncer do
  fn init(_topic :: String) = ()

  cast Submit(tenant :: String, name :: String, ms :: Int) do |_|
    Debouncer.fire(Service.key(), tenant, name, after: ms, timer: "fire")
  end

  cast Fire(tenant :: String, name :: String) do |_|
    Workflow.start(Crypto.uuid4(), process, tenant, name, 0, tags: %{"tenant" => tenant})
    Service.delete()
  end
end

fn main() = Node.start_from_env().unwrap()
