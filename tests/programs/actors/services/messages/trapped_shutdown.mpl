# A service that traps exits receives a shutdown request as a message and then exits. Its supervisor
# waits for that exit before it stops the next child.
service Store do
  fn init(name :: String) do
    Process.trap_exit(true)
    name
  end

  receive do |name|
    (:exit, _, "shutdown") -> do
      println("${name} is stored")
      Process.trap_exit(false)
      Process.exit(self(), "shutdown")
      panic("not reached")
    end
  end
end

supervisor Shop do
  child tea do
    start: fn -> Store.start("tea") end
    shutdown: 60000
  end

  child cake do
    start: fn -> Store.start("cake") end
    shutdown: 60000
  end
end

fn main() do
  let shop = spawn(Shop)
  Process.monitor(shop)
  Process.exit(shop, "shutdown")
  receive do
    (:down, _, _, reason) -> println(reason)
  end
end
