# The message type of a function holds in the modules that import it, also through another function.
import Inbox
import Relay

actor printer() do
  receive do
    text -> println(text <> "!")
  end
  println("${Job.await(Inbox.start())} ${Job.await(Relay.start())}")
  println("${Inbox.next()}")
  println("${Relay.twice()}")
end

fn main() = send(spawn(printer), "text")
