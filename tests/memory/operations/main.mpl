import Durable
import Nodes
import Processes
import Web
from Support import Tally, sink

@python("probe.next_case") fn next_case(outcome :: Bool) -> String
@python("probe.make_cycle") fn make_cycle() -> Bool

fn run(command :: String) -> Bool do
  let payload = "x".repeat(125000)
  case command.split(": ") do
    ["processes", name] -> Processes.run(name, payload)
    ["nodes", name] -> Nodes.run(name, payload)
    ["web", name] -> Web.run(name, payload) and Web.evict_requests()
    ["durable", name] -> Durable.run(name, payload)
    ["keep"] -> Process.alive(spawn(sink, payload))
    ["cycle"] -> make_cycle()
    _ -> exit(0)
  end
end

fn serve(outcome :: Bool) = serve(run(next_case(outcome)))

fn main() do
  let (name, cookie) = (Env.get("NODE", ""), "a cookie that only this test knows")
  if name == "client" do
    Node.start_client(Nodes.peer(), cookie).unwrap()
    return serve(true)
  end
  Node.start(name, cookie)
  if Node.self() != Nodes.peer() do
    Node.connect(Nodes.peer())
    Global.register("tally", Tally.start())
    Global.register("gate", Tally.start())
    Web.start()
  end
  serve(true)
end
