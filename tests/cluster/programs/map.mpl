# `Node.map` outside a cluster. The argument selects the case.

fn step(n :: Int) -> Int do
  println("item ${n}")
  if IO.read_line() == Ok("fail") do
    panic("planned")
  end
  n
end

fn receive_own(n :: Int) -> String do
  send(self(), "${n}")
  receive do
    text -> text
  end
end

fn main() do
  case Env.args() do
    ["progress"] -> println("${Node.map([1, 2, 3], step, progress: true)}")
    ["mailbox"] ->
      send(self(), 7)
      println("${Node.map([1, 2], receive_own)} ${Node.map([], receive_own)}")
      receive do
        n -> println("${n + 1} ${Process.info(Process.self()).get("mailbox")}")
      end
    _ ->
      println("${Job.await(Job.async(fn -> Node.map([1], step, concurrency: 1 - 1) end))}")
      println("${Job.await(Job.async(fn -> Node.map([1], step, role: "") end))}")
  end
end
