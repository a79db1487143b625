# An imported `spawn_link` is `Node.spawn_link`. `Process.spawn_link` still spawns locally.
from Node import spawn_link

actor idle() do
  receive do
    _ -> ()
  end
end

fn main() do
  Process.trap_exit(true)
  println("${Process.alive(spawn_link("nowhere@localhost:4370", idle))}")
  println("${Process.alive(Process.spawn_link(idle))}")
end
