# A node that owns a global name and hosts the actors that other nodes spawn on it.

actor sleeper() do
  receive do
    _ -> ()
  end
end

fn main() do
  Node.start("worker@localhost:4001", "my_cookie")
  Global.register("job", spawn(sleeper))
  println("ready")
end
