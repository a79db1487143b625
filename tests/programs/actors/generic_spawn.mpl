# A generic function treats a spawned value as it would with an annotated type.
actor worker(owner :: Pid<String>) do
  receive do
    n -> send(owner, "worker got ${n + 1}")
  end
end

fn start_worker(owner :: Pid<String>) -> Pid<Int> = spawn(worker, owner)

fn launch(start, owner) = spawn(start, owner)

fn launch_linked(start, owner) = spawn_link(start, owner)

fn indirectly(start, owner) = launch(start, owner)

fn main() do
  let me = self()
  let print_reply = fn ->
    receive do
      text -> println(text)
      after 5000 -> println("lost")
    end
  end
  send(launch(start_worker, me), 1)
  print_reply()
  send(launch(worker, me), 2)
  print_reply()
  send(indirectly(fn owner -> spawn(worker, owner) end, me), 3)
  print_reply()
  send(launch_linked(start_worker, me), 4)
  print_reply()
  let pid = indirectly(fn owner -> send(owner, "in the caller: ${Process.self() == me}") end, me)
  print_reply()
  println("${pid == me}")
  # A closure that receives keeps its own process, although it returns a pid.
  let relay = fn owner ->
    receive do
      text -> send(owner, "relayed ${text}")
      after 5000 -> ()
    end
    owner
  end
  send(indirectly(relay, me), "five")
  print_reply()
end
