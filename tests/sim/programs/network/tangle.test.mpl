# Five nodes with many links, monitors, calls and global names, which expose any dependence on order.

service Slow do
  fn init() = 0

  call Next() :: Int do |n|
    Timer.sleep(Random.int(1..300))
    (n + 1, n)
  end

  cast Quit() do |n|
    Process.exit(Process.self(), "kill")
    n
  end
end

actor client(name :: String) do
  Process.trap_exit(true)
  let server = Global.whereis(name)
  Process.link(server)
  Process.monitor(server)
  Slow.next(server)
  Sim.note("called", name)
  if Random.int(0..4) == 0 do
    Slow.quit(server)
  end
  receive do
    _ -> ()
    after 8000 -> ()
  end
end

fn node() do
  Node.start_from_env().unwrap()
  while true do
    let name = Random.pick(["x", "y"]).unwrap()
    Global.register(name, Slow.start())
    for _ in 0..3 do
      spawn(client, name)
    end
    println("${Crypto.uuid4()} ${DateTime.utc_now()} ${Node.list()}")
    Timer.sleep(Random.int(5000..20000))
  end
end

test("five nodes with links and calls survive chaos") do
  Sim.run(2, fn ->
    Sim.allow_panic("service call failed")
    for name in ["a", "b", "c", "d", "e"] do
      Sim.start(name, node)
    end
    Sim.chaos(180000)
    assert(Sim.history("called").length() > 20)
  end)
end
