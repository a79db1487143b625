# A node whose 32 rooms have a state that the other programs with a `Room` cannot read. The rooms
# are in a group. The arguments are the node's name and the cookie.

fn rooms() -> Group<Int> = Group.of("rooms")

@sharded service Room do
  fn init(name :: String) do
    Group.join(rooms(), self())
    name
  end

  call Name() :: String do |name|
    (name, name)
  end

  receive do |name|
    _number -> name
  end
end

fn main() do
  let _ = Node.start(Env.args().get(0), Env.args().get(1))
  for number in 0..32 do
    Room.name("room ${number}")
  end
  println("ready")
end
