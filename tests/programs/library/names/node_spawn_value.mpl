from Node import spawn_link

# The signature of `Node.spawn` depends on the actor, so it cannot be used as a value.
actor idle() do
  receive do
    _ -> ()
  end
end

fn main() do
  let start = Node.spawn
  let other = [Node.spawn_link, spawn_link]
  "nowhere@localhost:4370"
    |> Node.call
  println("${Process.alive(Node.spawn("nowhere@localhost:4370", idle))}")
end
