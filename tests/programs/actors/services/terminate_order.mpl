# A service that `init` starts outlives the service that started it, wherever `init` runs.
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
  fn init() = Store.start()

  receive do |store|
    :never -> store
  end

  terminate do |store|
    Store.put(store, "last line")
  end
end

fn main() do
  Writer.start()
end
