# `supervisor` starts a definition only when a name follows it.
actor supervisor(name) do
  println("${name}")
end

fn watched(supervisor) do
  let other = supervisor
  other + supervisor
end

supervisor Shop do
  strategy: one_for_one
end

fn main() do
  println("${watched(2)}")
  spawn(supervisor, "an actor")
end
