# A node with a singleton, remote children and presence. Each line of input prints its state.

service Tickets do
  fn init() = 0

  call Home() :: String do |n|
    (n, Node.self())
  end
end

fn tickets() -> Name<Tickets> = Name.of("tickets")

fn online() -> Group<Int> = Group.of("online")

type Event do
  Joined(Pid<Int>)
  Left(Pid<Int>)
  Up(String)
  Down(String)
end

service Presence do
  fn init() -> (List<Pid<Int>>, List<String>) do
    Group.subscribe(online(), Joined, Left)
    Node.subscribe(Up, Down)
    ([], [])
  end

  call Get() do |state|
    (state, state)
  end

  receive do |(pids, nodes)|
    Joined(pid) -> (pids.append(pid), nodes)
    Left(pid) -> (pids.filter(fn other -> other != pid end), nodes)
    Up(name) -> (pids, nodes.append(name))
    Down(name) -> (pids, nodes.filter(fn other -> other != name end))
  end
end

actor user() do
  Group.join(online(), self())
  receive do
    0 -> ()
  end
end

fn next_node() -> String do
  let nodes = Node.list()
  nodes.find(fn name -> name > Node.self() end).unwrap_or(nodes[0])
end

# The children move ahead of the restarts, which can hit them four times in a few seconds.
supervisor App do
  max_restarts: 4
  child tickets do
    start: fn -> Singleton.start(tickets(), fn -> Tickets.start() end) end
  end

  child first do
    start: fn -> Node.spawn(next_node(), user) end
  end

  child second do
    start: fn -> Node.spawn_link(next_node(), user) end
  end
end

fn main() do
  let presence = Presence.start()
  Node.start_from_env().unwrap()
  let app = spawn_link(App)
  for _ in IO.lines() do
    let (pids, nodes) = Presence.get(presence)
    let members = Group.members(online())
    let agree = members.all(fn pid -> pids.contains(pid) end) && nodes.sort() == Node.list()
    let home = Service.attempt(fn -> Tickets.home(Singleton.get(tickets())) end).unwrap_or("")
    let counts = "${Supervisor.count(app)} children, ${pids.length()} users, ${nodes.length()} peers"
    println("${counts}, ${agree}, ${home}")
  end
end
