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

# This service has no `receive` block, so its `init` runs in the caller.
service Plain do
  fn init(line :: String) = (Supervisor.child(spawn_link(Stores), "store"), line)

  terminate do |state|
    let (store, line) = state
    Store.put(store, line)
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

  child plain do
    start: fn -> Plain.start("supervised") end
  end
end

fn main() do
  Writer.start(fn -> Store.start() end)
  Writer.start(fn -> Supervisor.child(spawn(Stores), "store") end)
  Plain.start("unsupervised")
  spawn_link(Top)
end
