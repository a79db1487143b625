# Start, call and stop supervised children.
service Room do
  fn init(id :: Int) = id

  call Id() :: Int do |id|
    (id, id)
  end
end

supervisor Rooms do
  strategy: simple_one_for_one
  child room do
    restart: permanent
  end
end

fn run(n :: Int) -> String do
  let rooms = spawn_link(Rooms)
  let children = for i in 0..n do
    Supervisor.start_child(rooms, fn -> Room.start(i) end)
  end
  let ids = for child in children do
    let id = Room.id(child)
    Supervisor.stop_child(rooms, child)
    id
  end
  "${ids.sum()}"
end

fn main() = println(run(Env.args().head().to_int().unwrap()))
