let loaded = println("Rooms is loaded")

@sharded service Room do
  fn init(name :: String) = name
end
