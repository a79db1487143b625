# Two nodes that exchange messages over TLS. The launcher runs `main` in two OS processes:
#
#   ./scripts/meshc run --nodes 2 samples/two_nodes.mpl
#
# The second node waits for the first, spawns an actor there and prints its reply:
#
#   [node2] Hello, Ada, from node1@127.0.0.1:4370
#
# samples/cluster adds links and monitors.

actor greeter() do
  receive do
    (name, caller) -> send(caller, "Hello, ${name}, from ${Node.self()}")
  end
  Node.stop()
end

fn main() do
  # This call returns when the nodes are connected.
  Node.start_from_env().unwrap()
  if not Node.self().starts_with("node1@") do
    let peer = Node.list().at(0).expect("run this with --nodes 2")
    Global.register("greeter", Node.spawn(peer, greeter))
    send(Global.whereis("greeter"), ("Ada", self()))
    receive do
      reply -> println(reply)
    end
    Node.stop()
  end
end
