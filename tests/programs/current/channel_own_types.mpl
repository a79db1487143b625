# A program's own `Channel` hides that of the library.

struct Channel<T> do
  items :: List<T>
end

type Target do
  Direct(String)
  Broadcast(Channel<String>)
end

interface Sized do
  fn depth(self) -> Int
end

impl Sized for Target do
  fn depth(self) -> Int = 7
end

fn recv(channel :: Channel<String>) = channel.items.head()

fn measure(value) = value.depth()

fn main() do
  let channel = Channel { items: ["a"] }
  println("${recv(channel)} ${measure(Broadcast(channel))} ${channel}")
end
