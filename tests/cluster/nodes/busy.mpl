# Spawns an infinite loop on the worker node, and checks that the worker still responds.

actor spinner() do
  ()
end

actor echo() do
  receive do
    (customer, text) -> send(customer, text)
  end
end

fn main() do
  Node.start("watcher@localhost:4000", "my_cookie")
  Node.connect("worker@localhost:4001")
  Node.spawn("worker@localhost:4001", spinner)
  let pid = Node.spawn("worker@localhost:4001", echo)
  Timer.sleep(2200)
  println("nodes: ${Node.list()}")
  send(pid, (self(), "hello"))
  receive do
    text -> println("answer: ${text}")
  end
  Node.stop()
end
