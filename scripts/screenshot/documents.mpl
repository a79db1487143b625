# The runs for the screenshot of the queues. The argument is the node's name.

@step(concurrency: 1, per: tenant) fn extract(tenant :: String, id :: Int) -> Bool do
  if id > 8 do
    Timer.sleep(300000)
  end
  id % 4 != 0
end

@step(on: "gpu") fn embed(id :: Int) = id

@step(retries: 0) fn charge(tenant :: String) = Workflow.retry("the provider replied with 402")

@step fn mail(tenant :: String) = tenant

@workflow fn ingest(tenant :: String, id :: Int) -> Int ! String do
  if extract(tenant, id) do
    Ok(id)
  else
    Err("the file is not a PDF")
  end
end

@workflow fn index(id :: Int) = embed(id)

@workflow fn invoice(tenant :: String) = charge(tenant)

@workflow fn digest(tenant :: String) do
  let _ = Workflow.receive(send_now(), 86400000)
  mail(tenant)
end

fn send_now() -> Signal<Bool> = Signal.of("send")

fn upload(tenant :: String, id :: Int) do
  Workflow.start("${tenant}/${id}", ingest, tenant, id, tags: %{"tenant" => tenant})
end

fn main() do
  let _ = Node.start(Env.args().get(0), Env.get("COOKIE", ""))
  let tenants = [("acme", 140), ("globex", 21), ("initech", 12)]
  for (tenant, count) in tenants do
    for id in 1..count do
      let _ = upload(tenant, id)
    end
    let _ = Workflow.start(tenant, digest, tenant)
  end
  for id in 0..7 do
    let _ = Workflow.start("page-${id}", index, id)
  end
  println("ready")
  # The script has paused `mail` when it writes a line.
  for _ in IO.lines() do
    for (tenant, _) in tenants do
      Workflow.signal(Workflow.handle(tenant, digest), send_now(), true)
    end
    let _ = Workflow.await(upload("hooli", 4), 60000)
    let _ = Workflow.await(upload("hooli", 5), 60000)
    let tags = %{"tenant" => "hooli"}
    let _ = Workflow.await(Workflow.start("hooli/march", invoice, "hooli", tags: tags), 60000)
    println("done")
  end
end
