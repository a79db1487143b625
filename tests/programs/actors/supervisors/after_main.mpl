# `main` may return and leave the work to its actors, including the children of a supervisor that is
# linked to it.
actor worker() do
  Timer.sleep(5)
  println("the worker goes on")
end

supervisor Fleet do
  child worker do
    start: fn -> spawn(worker) end
    restart: temporary
  end
end

fn main() do
  Process.spawn_link(Fleet)
  println("main returns")
end
