# A function leaves a system message in the mailbox, because its caller or callee may match it.
fn notify() = Process.monitor(Process.whereis("absent"))

fn number() -> Int = receive do
  n -> n
end

fn reason() -> String = receive do
  (:down, _, _, text) -> text
  after 0 -> "discarded"
end

fn anything() = receive do
  message -> println("${message}")
end

actor reader() do
  notify()
  send(self(), 2)
  receive do
    n -> println("${n + 0} ${reason()}")
  end
end

fn main() do
  notify()
  send(self(), 1)
  send(self(), 3)
  println("${number()}")
  anything()
  println(reason())
  spawn(reader)
end
