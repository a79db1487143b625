# With `WRITE=1`, Mesh 0.6.0 left the run `old` in the compensation after a refund that had failed.

fn go() -> Signal<Int> = Signal.of("go")

@step fn refund() -> () ! String do
  println("refund ${Workflow.id()}")
  if Env.get("PROVIDER", "down") == "up" do
    Ok(())
  else
    Err("the provider is down")
  end
end

@step fn release() = println("release ${Workflow.id()}")

@workflow fn order() -> () ! String do
  Workflow.on_failure(fn ->
    Workflow.receive(go(), :infinity)
    release()
  end)
  Workflow.on_failure(fn -> refund() end)
  Err("not shipped")
end

fn main() do
  let run = Workflow.start(Env.get("RUN", "old"), order)
  if Env.get("WRITE", "") == "1" do
    while Workflow.status(run).unwrap().state != Waiting do
      Timer.sleep(10)
    end
  else
    if Workflow.status(run).unwrap().state == Blocked do
      Workflow.resume(run)
    end
    Workflow.signal(run, go(), 0)
    println("${Workflow.await(run, 60000)}")
  end
end
