# A service or a supervisor that `init` starts outlives the service that started it.
service Store do
  fn init() -> List<String> = []

  call Put(line :: String) :: Bool do |lines|
    (List.append(lines, line), true)
  end

  terminate do |lines|
    println("saved ${lines}")
  end
end

service Writer do
  fn init(start :: Fun() -> Pid) = start()

  receive do |store|
    :never -> store
  end

  terminate do |store|
    Store.put(store, "last line")
  end
end

supervisor Stores do
  child store do
    start: fn -> Store.start() end
  end
end

supervisor Top do
  child writer do
    start: fn -> Writer.start(fn -> Supervisor.child(spawn_link(Stores), "store") end) end
  end
end

fn main() do
  Writer.start(fn -> Store.start() end)
  spawn_link(Top)
end
