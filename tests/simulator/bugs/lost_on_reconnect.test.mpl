# Bug: A cache misses the messages that are published while its node is disconnected.
# Fault: A broken connection, or a crash between the write and its message.
# Fix: Reload the cache periodically.
# Symptom: all keys

import Harness

let fixed = false

# Each node caches the keys in a shared file, and learns of a new key from a group.
fn added() -> Group<String> = Group.of("added")

fn load() = File.read(Sim.shared("keys")).unwrap().split(" ").uniq()

actor cache(keys :: List<String>) do
  Sim.note("keys", "${keys.length()}")
  receive do
    "reload" -> cache(load())
    key -> cache(keys.append(key).uniq())
    after 2000 -> cache(if fixed do
      load()
    else
      keys
    end)
  end
end

fn run() do
  Node.start_from_env().unwrap()
  while Node.list().length() < 2 do
    Timer.sleep(100)
  end
  let pid = spawn(cache, [])
  Group.join(added(), pid)
  Timer.sleep(500)
  send(pid, "reload")
  Timer.sleep(86400000)
end

fn add(key :: String) do
  File.append(Sim.shared("keys"), " ${key}").unwrap()
  Group.publish(added(), key)
end

test("the caches converge") do
  Sim.run(fn ->
    File.write(Sim.shared("keys"), "0").unwrap()
    Harness.start(run)
    Timer.sleep(2000)
    Harness.during_chaos(30000, fn n -> Sim.on(Harness.any_machine(), fn -> add("${n}") end) end)
    let count = "${load().length()}"
    Sim.eventually("all keys", 60000, fn -> Sim.notes("keys").values() == [count, count, count] end)
  end)
end
