# Each run adds a row to `postings` in a transaction step, through the library that its caller names.

@python("libraries.post", :worker) fn post_from_python(library :: String, id :: String) -> String

let pool = Pool.open(Env.get("DATABASE_URL", ""), 0, 4, 60000).unwrap()

@step(retries: 20) fn post(library :: String) -> String do
  if library != "mesh" do
    return post_from_python(library, Workflow.id())
  end
  Workflow.transaction(pool, fn db ->
    Pg.execute(db, "INSERT INTO postings VALUES ($1)", [Workflow.id()])?
    # The sequence makes only the first attempt lose its connection.
    if Workflow.id() == "disconnected" do
      Pg.query(db, "SELECT pg_terminate_backend(pg_backend_pid()) WHERE nextval('n') = 1", [])?
      ()
    end
    Timer.sleep(Random.int(0..50))
    Ok(Workflow.id())
  end).unwrap()
end

@workflow pub fn fulfil(library :: String) -> String = post(library)

fn main() do
  if Node.start(Env.get("NODE", ""), "a cookie for tests") != 0 do
    panic("cannot start the node")
  end
  for line in IO.lines() do
    println("${line.split(" ")[0]} ok ${Workflow.status(Workflow.handle("", fulfil))}")
  end
end
