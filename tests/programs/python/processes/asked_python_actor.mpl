# The message of `Process.ask` keeps its type for a Python actor, which can reply.

@python("answering.name_types", :trio) fn name_types()

fn type_of(pid, value) -> String = Process.ask(pid, fn reply -> (value, reply) end, timeout: 60000)

fn main() do
  let pid = spawn(name_types)
  let at = DateTime.from_unix_ms(0).unwrap()
  println(Process.ask(pid, fn reply -> (at, reply) end))
  println(type_of(pid, at))
  let ask = Process.ask
  println(ask(pid, fn reply -> (at, reply) end))
  Process.exit(pid, "shutdown")
  ()
end
