# These functions can also run in the process of their caller, so they cannot receive messages.
fn also_called() do
  receive do
    n -> n + 1
  end
end

fn in_place(items :: List<Int>) do
  List.map(items, fn _ -> self() end)
end

fn local() do
  let wait = fn ->
    receive do
      n -> n + 1
    end
  end
  Job.await(Job.async(wait)).unwrap() + wait()
end

fn main() do
  println("${Job.await(Job.async(also_called))} ${also_called()} ${in_place([1])} ${local()}")
end
