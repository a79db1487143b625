# A job's function must not read the typed mailbox of an actor in another module.
import Inbox

actor printer() do
  println("${Inbox.next()}")
  println("${Job.await(Job.async(fn -> Inbox.next end)).map(fn f -> f() end)}")
  receive do
    text -> println(text <> "!")
  end
end

fn main() = send(spawn(printer), "text")
