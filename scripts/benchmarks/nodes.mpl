# The server for `bench nodes`: nodes.mpl PORT STEPS. Without arguments, it prints the number of
# steps that take 1 ms.

fn count(n :: Int, total :: Int) -> Int do
  if n == 0 do
    total
  else
    count(n - 1, total + n % 7)
  end
end

fn steps_per_ms() -> Int do
  let times = for _ in 0..2000 do
    let start = Timer.now_us()
    # Large Ints are slower in Python, so this total must be as small as the handler's.
    let total = count(20000, start % 2)
    (Timer.now_us() - start, total)
  end
  let (median, _) = List.get(times.sort(), 1000)
  20000 * 1000 / median
end

fn main() do
  case Env.args().map(fn text -> String.to_int(text).unwrap() end) do
    [port, steps] -> do
      Node.start_from_env().unwrap()
      let compute = fn _request -> HTTP.response(200, "${count(steps, 0)}") end
      HTTP.serve(
        HTTP.router()
          |> HTTP.on_get("/hello", compute),
        port
      )
    end
    _ -> println("${steps_per_ms()}")
  end
end
