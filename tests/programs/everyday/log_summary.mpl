# Summarize a server log by status code.
struct Summary do
  requests :: Int
  bytes :: Int
  slowest :: Int
end

fn log(size :: Int) -> String do
  let lines = for n in 0..size do
    let status = [200, 200, 200, 304, 404, 500].get(n * n % 6)
    "10.0.0.${n % 256} GET /pages/${n * 7 % 40} ${status} ${n * 7919 % 5000} ${n * 31 % 900}"
  end
  lines.join("\n")
end

fn add(summaries :: Map<String, Summary>, line :: String) -> Map<String, Summary> do
  case line.split(" ") do
    [_, _, _, status, bytes, time] ->
      let bytes = bytes.to_int().unwrap_or(0)
      let time = time.to_int().unwrap_or(0)
      let before = Map.get_or(summaries, status, Summary {
        requests: 0,
        bytes: 0,
        slowest: 0
      })
      Map.put(summaries, status, %{before |
        requests: before.requests + 1,
        bytes: before.bytes + bytes,
        slowest: Math.max(before.slowest, time)
      })
    _ -> summaries
  end
end

pub fn run(size :: Int) -> String do
  let summaries = log(size).lines().reduce(%{}, add)
  let lines = for {status, sums} in summaries do
    "${status}: ${sums.requests} requests, ${sums.bytes} bytes, at most ${sums.slowest} ms"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
