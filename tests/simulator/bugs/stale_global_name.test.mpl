# Bug: A client keeps the pid of a global name after the server has restarted.
# Fault: A crash or a stop of the server.
# Fix: Look the name up for each message.
# Symptom: another report

import Harness

let fixed = false

actor sink() do
  receive do
    text -> Sim.note("report", text)
  end
  sink()
end

fn name() -> Name<String> = Name.of("sink")

fn find() do
  Timer.sleep(500)
  case Name.whereis(name()) do
    Some(pid) -> pid
    None -> find()
  end
end

fn report(pid) do
  send(pid, Node.self())
  Timer.sleep(500)
  report(if fixed do
    find()
  else
    pid
  end)
end

fn server() do
  Node.start_from_env().unwrap()
  let pid = spawn(sink)
  while true do
    if Name.whereis(name()).is_none() do
      println("${Name.register(name(), pid)}")
    end
    Timer.sleep(1000)
  end
end

fn client() do
  Node.start_from_env().unwrap()
  report(find())
end

test("reports arrive after the faults") do
  Sim.run(fn ->
    Sim.start("a", server)
    Sim.start("b", client)
    Sim.chaos(30000)
    let count = Sim.history("report").length()
    Sim.eventually("another report", 90000, fn -> Sim.history("report").length() > count end)
  end)
end
