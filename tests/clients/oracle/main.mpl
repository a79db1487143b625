# A service that replies later, through a process on any node.

service Oracle do
  fn init() -> List<Pid<(DateTime, Json)>> = []

  call Wait() :: (DateTime, Json) do |waiting, reply|
    Process.monitor(reply, reply)
    println("holding")
    waiting.append(reply)
  end

  call Prophesy(node :: String) :: (DateTime, Json) do |waiting, reply|
    if node == "" do
      spawn(prophet, reply)
    else
      Node.connect(node)
      Node.spawn(node, prophet, reply)
    end
    waiting
  end

  receive do |waiting|
    gone -> do
      println("released")
      waiting.filter(fn reply -> reply != gone end)
    end
  end
end

actor prophet(reply :: Pid<(DateTime, Json)>) do
  send(reply, (DateTime.from_unix_ms(86400000).unwrap(), Json.parse("[1]").unwrap()))
end

actor forwarder(node :: String) do
  receive do
    reply -> Node.spawn(node, prophet, reply)
  end
  forwarder(node)
end

pub fn open() = Global.register("oracle", Oracle.start())

pub fn ask_by_name() -> Int = Process.ask(Global.whereis("oracle"), fn reply -> reply end)

fn consult(holder :: String, replier :: String) do
  Node.connect(holder)
  Node.connect(replier)
  let (_, called) = Oracle.prophesy(Global.whereis("oracle"), replier, timeout: 60000)
  let pid = Node.spawn(holder, forwarder, replier)
  let (_, asked) = Process.ask(pid, fn reply -> reply end, timeout: 60000)
  println("called ${called}, asked ${asked}")
  Oracle.wait(Global.whereis("oracle"), timeout: :infinity)
  ()
end

fn main() do
  Node.start(Env.get("NODE", ""), Env.get("COOKIE", ""))
  if Node.self().starts_with("holder") do
    open()
  end
  println("ready ${Node.self()}")
  if Node.self().starts_with("caller") do
    consult(Env.get("HOLDER", ""), Env.get("REPLIER", ""))
  end
end
