# A channel keeps the value that was sent, whatever its sender and receiver do with theirs.

let shared :: Channel<String> = Channel.bounded(2, :drop_oldest).unwrap()

actor relay() do
  receive do
    (input, output) ->
      let n :: Int = Channel.recv(input, 5000000000).unwrap()
      Channel.try_send(output, n + 1).unwrap()
  end
end

fn fill(channel :: Channel<List<Int>>, items :: List<Int>, n :: Int) do
  if n > 0 do
    Channel.try_send(channel, items).unwrap()
    fill(channel, items.set(0, n).append(n), n - 1)
  end
end

fn count(channel :: Channel<Map<String, Int>>, counts :: Map<String, Int>, n :: Int) do
  if n > 0 do
    Channel.try_send(channel, counts).unwrap()
    count(channel, counts.put("n", n), n - 1)
  end
end

fn main() do
  let lists = Channel.bounded(9, :reject_newest)?
  fill(lists, [0], 3)
  println("${for _ in 0..3 do Channel.recv(lists, 0)? end}")
  let kept = [1, 2]
  Channel.try_send(lists, kept)?
  println("${Channel.recv(lists, 0)?.set(0, 9)} ${kept}")

  let maps = Channel.bounded(9, :reject_newest)?
  count(maps, %{"n" => 0}, 3)
  println("${for _ in 0..3 do Channel.recv(maps, 0)?.get("n") end}")

  let functions = Channel.bounded(2, :reject_newest)?
  Channel.try_send(functions, fn n -> n + 1 end)?
  Channel.try_send(functions, fn n do
    Timer.sleep(1)
    n * 2
  end)?
  println("${for _ in 0..2 do Channel.recv(functions, 0)?(10) end}")

  let input = Channel.bounded(1, :reject_newest)?
  let output = Channel.bounded(1, :reject_newest)?
  send(spawn(relay), (input, output))
  Channel.try_send(input, 41)?
  println("${Channel.recv(output, 5000000000)}")

  Job.await(Job.async(fn -> Channel.try_send(shared, "from a job") end))??
  println(Channel.recv(shared, 0)?)
end
