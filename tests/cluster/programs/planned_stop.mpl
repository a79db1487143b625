# A node or a client that uses entities, workflows, keys, a singleton, a name and a group.
# A node stops at the first line of its input.

@entity service Account do
  fn init(_owner :: Int) = 0

  call Deposit() :: Int do |balance|
    (balance + 1, balance + 1)
  end
end

@sharded service Room do
  fn init(_name :: Int) = 0

  call Enter() :: Int do |count|
    (count + 1, count + 1)
  end
end

service Tickets do
  fn init() = 0

  call Next() :: Int do |count|
    (count + 1, count + 1)
  end
end

@step fn pack(ms :: Int) = Timer.sleep(ms)

@workflow pub fn order(ms :: Int) = pack(ms)

pub fn news() -> Group<Int> = Group.of("news")

fn tickets() -> Name<Tickets> = Name.of("tickets")

supervisor App do
  child tickets do
    start: fn -> Singleton.start(tickets(), fn -> Tickets.start() end) end
  end
end

actor reader() do
  Group.join(news(), self())
  read()
end

fn read() do
  receive do
    0 -> ()
    _ -> read()
  end
end

fn echo(round :: Int) -> Int = round

fn work(round :: Int) do
  let _ = Service.attempt(fn -> Account.deposit(round % 20) end)
  let _ = Service.attempt(fn -> Room.enter(round % 20) end)
  let _ = Service.attempt(fn -> Workflow.start(Crypto.uuid4(), order, 1200) end)
  Group.publish(news(), round)
  for node in Node.list() do
    let _ = Node.call(node, echo, round)
  end
  println("round with ${Node.list().length()} peers")
  Timer.sleep(100)
  work(round + 1)
end

fn main() do
  if Env.get("MESH_CONNECT", "") == "" do
    Node.start_from_env().unwrap()
    Global.register(Node.self(), self())
    spawn_link(App)
  else
    Node.start_client_from_env().unwrap()
  end
  spawn(reader)
  spawn(fn -> work(1) end)
  for line in IO.lines() do
    if line == "stop" do
      Node.stop()
    end
    exit(0)
  end
end
