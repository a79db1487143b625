# Compute the self time of each call stack from a trace of function entries and exits.
struct Frame do
  path :: String
  start :: Int
  in_callees :: Int
end

fn calls(seed :: Int, depth :: Int) -> List<String> do
  let name = ["route", "query", "render", "escape", "encode"].get(seed % 5)
  let count = if depth == 0 do
    0
  else
    1 + seed % 3
  end
  let inner = for i in 0..count do
    calls((seed * 31 + i * 7 + 3) % 1013, depth - 1)
  end
  ["enter ${name}"] ++ inner.flatten() ++ ["leave ${name}"]
end

fn trace(size :: Int) -> String do
  let events = (0..size).to_list().flat_map(fn n -> calls(n, 3) end)
  let lines = for (i, event) in events.enumerate() do
    "${i * 10 + i * i % 7} ${event}"
  end
  lines.join("\n")
end

fn step((stack, totals), line :: String) -> (List<Frame>, Map<String, Int>) do
  let [stamp, action, name] = line.split(" ")
  let time = stamp.to_int().unwrap()
  case (action, stack) do
    ("enter", caller :: _) ->
      let frame = Frame {
        path: "${caller.path};${name}",
        start: time,
        in_callees: 0
      }
      (frame :: stack, totals)
    ("leave", frame :: caller :: rest) ->
      let spent = time - frame.start
      let own = spent - frame.in_callees
      let caller = %{caller | in_callees: caller.in_callees + spent}
      (caller :: rest, totals.update(frame.path, own, fn sum -> sum + own end))
    _ -> panic("bad line: ${line}")
  end
end

pub fn run(size :: Int) -> String do
  let root = Frame {
    path: "main",
    start: 0,
    in_callees: 0
  }
  let (_, totals) = trace(size).lines().reduce(([root], %{}), step)
  totals.to_list()
    |> List.sort_by(fn ((path, own)) -> (-own, path) end)
    |> List.take(40)
    |> List.map(fn ((path, own)) -> "${path} ${own}" end)
    |> List.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
