# A member of the cluster, which joins through the node `ENTRY`. It can own the name `db_service`.

actor database() do
  receive do
    question -> println("asked: ${question}")
  end
end

fn main() do
  Node.start(Env.get("NAME", ""), Env.get("COOKIE", ""))
  Node.connect(Env.get("ENTRY", ""))
  if Env.get("DATABASE", "") != "" do
    Global.register("db_service", spawn(database))
  end
  println(Node.self())
  println("${Node.list().length()} ${["db_service", "temp_worker"].map(Global.whereis)}")
end
