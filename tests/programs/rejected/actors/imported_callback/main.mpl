# A job's function must not read the typed mailbox of an actor in another module.
import Inbox
import Relay

actor printer() do
  println("${Inbox.next()}")
  println("${List.map([Relay.twice], fn f -> f() end)}")
  receive do
    text -> println(text <> "!")
  end
end

fn main() = send(spawn(printer), "text")
