# A job has a mailbox of its own, but a direct call of the same function uses that of its caller.
fn also_called() do
  receive do
    n -> n + 1
  end
end

fn in_place(items :: List<Float>) do
  List.map(items, fn item -> send(self(), item) end)
end

fn local() do
  send(self(), "text")
  let wait = fn ->
    receive do
      n -> n + 1
    end
  end
  Job.await(Job.async(wait)).unwrap()
  wait()
end

fn main() do
  send(self(), true)
  Job.await(Job.async(also_called)).unwrap()
  also_called()
  in_place([1.5])
  ()
end
