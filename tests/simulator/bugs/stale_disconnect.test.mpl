# Bug: When a device's old connection closes, the gateway deletes the route of its new connection.
# Fault: A restart of the device or a lost message, after which the device connects again.
# Fix: Delete a route only if it belongs to the connection that has closed.
# Symptom: each device receives a command
# Source: https://github.com/GENIVI/rvi_core/issues/14

import Harness

let fixed = false

type Request do
  Connect(String, Int, Pid<Downlink>)
  Closed(String, Int)
  Broadcast
end

type Downlink do
  Pong(Int, Pid<Uplink>)
  Command
end

type Uplink do
  Ping
end

fn gateways() -> Group<Request> = Group.of("gateways")

# A connection closes when its device has been silent for 5 seconds.
fn connection(session :: Int, device :: Pid<Downlink>) do
  send(device, Pong(session, self()))
  receive do
    Ping -> connection(session, device)
    after 5000 -> ()
  end
end

fn gateway(routes :: Map<String, (Int, Pid<Downlink>)>) do
  receive do
    Connect(name, session, device) ->
      Process.monitor(spawn(connection, session, device), Closed(name, session))
      gateway(routes.put(name, (session, device)))
    Closed(name, session) ->
      let current = routes.values().any(fn ((other, _)) -> other == session end)
      if current or not fixed do
        gateway(routes.delete(name))
      else
        gateway(routes)
      end
    Broadcast ->
      for (_, device) in routes.values() do
        send(device, Command)
      end
      gateway(routes)
  end
end

fn connect(name :: String) do
  let session = Random.int(0..1000000000)
  Group.publish(gateways(), Connect(name, session, self()))
  listen(name, session)
  connect(name)
end

# Return when the gateway has been silent for 2 seconds.
fn listen(name :: String, session :: Int) do
  receive do
    Pong(answered, peer) ->
      if answered == session do
        Timer.sleep(500)
        send(peer, Ping)
      end
      listen(name, session)
    Command ->
      Sim.note("command", name)
      listen(name, session)
    after 2000 -> ()
  end
end

fn run_gateway() do
  Node.start_from_env().unwrap()
  let pid = spawn(gateway, %{})
  Group.join(gateways(), pid)
  Timer.send_every(pid, 1000, Broadcast)
end

fn run_device(name :: String) do
  Node.start_from_env().unwrap()
  spawn(connect, name)
end

test("devices receive commands after the faults") do
  Sim.run(fn ->
    Sim.start("a", run_gateway)
    Sim.start("b", fn -> run_device("car") end)
    Sim.start("c", fn -> run_device("truck") end)
    Timer.sleep(3000)
    Sim.chaos(20000)
    # Let the abandoned connections close.
    Timer.sleep(10000)
    let count = Sim.history("command").length()
    Sim.eventually("each device receives a command", 90000, fn ->
      Harness.texts("command").drop(count).uniq().length() == 2
    end)
  end)
end
