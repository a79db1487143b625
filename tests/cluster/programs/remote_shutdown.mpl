# A supervisor stops remote children in order. Without arguments, this program hosts them.
service Store do
  fn init() -> List<String> = []

  cast Put(line :: String) do |lines|
    List.append(lines, line)
  end

  terminate do |lines|
    println("saved ${lines}")
  end
end

service Writer do
  fn init(store :: Pid) = store

  cast Write(line :: String) do |store|
    Timer.sleep(1)
    Store.put(store, line)
    store
  end

  terminate do |store|
    Store.put(store, "last")
  end
end

actor stubborn() do
  Process.trap_exit(true)
  receive do
    :never -> ()
  end
end

fn start_idle() -> Pid = Store.start()

fn start_store() do
  let store = Store.start()
  Process.register("store", store)
  store
end

fn start_writer(store :: Pid) -> Pid = Writer.start(store)

supervisor Top(host :: String) do
  child store do
    start: fn -> start_store() end
  end

  child writer do
    start: fn -> Node.call(host, start_writer, Process.whereis("store")).unwrap() end
    shutdown: 60000
  end

  child stubborn do
    start: fn -> Node.spawn(host, stubborn) end
    shutdown: 1
  end

  # A killed child does not run its `terminate` block, so the host prints nothing.
  child killed do
    start: fn -> Node.call(host, start_idle).unwrap() end
    shutdown: brutal_kill
  end
end

fn main() do
  case Env.args() do
    [] -> do
      Node.start("host@127.0.0.1:0", "children")
      println(Node.self())
    end
    host :: _ -> do
      Node.start("boss@127.0.0.1:0", "children")
      Node.connect(host)
      let writer = Supervisor.child(spawn_link(Top, host), "writer")
      for n in 0..3 do
        Writer.write(writer, "${n}")
      end
      println("up")
    end
  end
end
