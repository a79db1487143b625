actor adder() do
  receive do
    n -> println("${n + 1}")
  end
end

let outside = receive do
  n -> n
end

let me = self()

fn main() do
  let pid = spawn(adder)
  send(pid, "text")
  spawn(5)
end
