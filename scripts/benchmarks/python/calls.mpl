# Times calls from Mesh to Python. The arguments are the number of rounds and of calls.
# Prints each measurement's name and its nanoseconds per call.

@python("time.perf_counter_ns", :here) fn now() -> Int

@python("math.sqrt", :here) fn sqrt(x :: Float) -> Float
@python("math.sqrt", :here) fn try_sqrt(x :: Float) -> Float ! String
@python("math.sqrt") fn sqrt_in_thread(x :: Float) -> Float
@python("trio.lowlevel.checkpoint", :trio) fn checkpoint()
@python("asyncio.sleep(0)", :asyncio) fn pause()

@python("len", :here) fn length(numbers :: List<Int>) -> Int
@python("by_hand.INTS", :here) fn ints -> List<Int>
@python("by_hand.FLOATS", :here) fn floats -> List<Float>
@python("len", :here) fn size(prices :: Map<String, Float>) -> Int
@python("by_hand.PRICES", :here) fn prices -> Map<String, Float>
@python("by_hand.ITEM", :here) fn item -> Item

@python("by_hand.compute") fn compute()

@python("by_hand.stop", :here) fn stop()

struct Item do
  name :: String
  price :: Int
end

# Runs CPU-bound Python code in this process's thread until `stop` is called.
actor thinker() do
  compute()
end

actor echo() do
  receive do
    customer -> send(customer, 1)
  end
  echo()
end

actor caller(boss, other, count :: Int) do
  let start = now()
  for _ in 0..count do
    send(other, self())
    receive do
      _ -> ()
    end
  end
  send(boss, (now() - start) / count)
end

fn measured(name :: String, count :: Int, work :: Fun(Int) -> ()) do
  let start = now()
  work(count)
  println("${name} ${(now() - start) / count}")
end

fn round(count :: Int) do
  let numbers = ints()
  let table = prices()
  measured("sqrt", count, fn n ->
    for _ in 0..n do
      sqrt(2.0)
    end
  end)
  measured("try_sqrt", count, fn n ->
    for _ in 0..n do
      let _ = try_sqrt(2.0)
    end
  end)
  measured("thread", count / 100, fn n ->
    for _ in 0..n do
      sqrt_in_thread(2.0)
    end
  end)
  measured("trio", count / 100, fn n ->
    for _ in 0..n do
      checkpoint()
    end
  end)
  measured("asyncio", count / 100, fn n ->
    for _ in 0..n do
      pause()
    end
  end)
  measured("list_to", count / 10, fn n ->
    for _ in 0..n do
      length(numbers)
    end
  end)
  measured("ints_from", count / 100, fn n ->
    for _ in 0..n do
      ints()
    end
  end)
  measured("floats_from", count / 100, fn n ->
    for _ in 0..n do
      floats()
    end
  end)
  measured("map_to", count / 100, fn n ->
    for _ in 0..n do
      size(table)
    end
  end)
  measured("map_from", count / 100, fn n ->
    for _ in 0..n do
      prices()
    end
  end)
  measured("struct_from", count / 10, fn n ->
    for _ in 0..n do
      item()
    end
  end)
end

fn main() do
  case List.map(Env.args(), String.to_int) do
    [Some(rounds), Some(count)] -> for _ in 0..rounds do
      round(count)
      spawn(thinker)
      spawn(caller, self(), spawn(echo), count * 5)
      receive do
        time -> println("beside ${time}")
      end
      stop()
    end
    _ -> println("two numbers are needed")
  end
end
