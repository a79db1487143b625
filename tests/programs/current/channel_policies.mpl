# Creation, overflow policies and sizes of channels.

struct Point do
  x :: Int
  label :: String
end

fn drain<T>(channel :: Channel<T>) -> List<T> do
  case Channel.recv(channel, 0) do
    Ok(value) -> value :: drain(channel)
    Err(_) -> []
  end
end

fn report(channel, values) do
  println("${List.map(values, fn value -> Channel.try_send(channel, value) end)}")
  let depths = "depth ${Channel.depth(channel)}, bytes ${Channel.byte_depth(channel)}"
  println("  ${depths}, dropped ${Channel.dropped(channel)}: ${drain(channel)}")
  println("  then ${Channel.depth(channel)} and ${Channel.byte_depth(channel)}")
end

fn failure(created :: Channel<Int> ! String) do
  case created do
    Ok(channel) -> println("created ${channel}")
    Err(text) -> println(text)
  end
end

fn size(value) do
  let channel = Channel.bounded(1, :reject_newest).unwrap()
  let _ = channel.try_send(value)
  channel.byte_depth()
end

fn main() do
  failure(Channel.bounded(0, :reject_newest))
  failure(Channel.bounded(-1, :unknown))
  failure(Channel.bounded(1, :unknown))
  failure(Channel.bounded_bytes(0, 0, :drop_oldest))
  failure(Channel.bounded_bytes(1, 7, :drop_oldest))
  failure(Channel.bounded_bytes(1, 0, :drop_oldest))
  failure(Channel.bounded_bytes(1, 8, :unknown))
  failure(Channel.bounded_bytes(9223372036854775807, 8, :latest_only))

  report(Channel.bounded(2, :reject_newest)?, [1, 2, 3])
  report(Channel.bounded(2, :drop_oldest)?, [1, 2, 3])
  report(Channel.bounded(2, :latest_only)?, [1, 2, 3])
  report(Channel.bounded_bytes(9, 16, :reject_newest)?, [1, 2, 3])
  report(Channel.bounded_bytes(2, 99, :reject_newest)?, [1, 2, 3])
  report(Channel.bounded_bytes(9, 30, :drop_oldest)?, ["a", "b", "c", "twelve bytes"])
  for policy in [:reject_newest, :drop_oldest, :latest_only] do
    report(Channel.bounded_bytes(9, 12, policy)?, ["four", "five!"])
  end

  println("${size(1)} ${size(1.5)} ${size(())} ${size("é")} ${size(String.to_bytes("abc"))}")
  println("${size([1, 2])} ${size(%{"k" => 1})} ${size(Some(Point { x: 1, label: "ab" }))}")

  let channel :: Channel<Int> = Channel.bounded(1, :reject_newest)?
  println("${Channel.recv(channel, -1)} ${Channel.recv(channel, 0)} ${Channel.recv(channel, 1)}")
  println("${channel == channel} ${Ok(channel) == Channel.bounded(1, :reject_newest)}")

  # The size check stops at the limit, although this value has 2^60 leaves.
  let huge = Channel.bounded_bytes(1, 1000, :reject_newest)?
  let row = List.repeat(List.repeat(List.repeat(0, 1024), 1024), 1024)
  let value = List.repeat(List.repeat(List.repeat(row, 1024), 1024), 1024)
  println("${Channel.try_send(huge, value)}")
end
