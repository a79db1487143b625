# If the type of the value is generic, a channel checks for an iterator at run time.

fn put(value) do
  let channel = Channel.bounded(1, :drop_oldest).unwrap()
  Channel.try_send(channel, value)
end

fn main() do
  println("${Job.await(Job.async(fn -> put(Some(Iter.from([1]))) end))}")
  println("${put(Some([1]))}")
end
