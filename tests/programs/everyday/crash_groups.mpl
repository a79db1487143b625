# Group the stack traces in a log by error and by first application frame.
struct Crash do
  host :: String
  error :: String
  frames :: List<String>
end

fn log(size :: Int) -> String do
  let errors = ["Timeout", "NullValue", "BadState"]
  let places = ["app.cart", "lib.http", "app.users", "lib.json", "app.search"]
  let entries = for n in 0..size do
    if n % 3 == 0 do
      "INFO web${n % 7} request ${n} served"
    else
      let frames = for depth in 0..n % 5 + 1 do
        "  at ${places.get((n / 5 + depth) % 5)}.step${(n + depth) % 4}:${n * 31 % 200}"
      end
      "ERROR web${n % 7} ${errors.get(n / 4 % 3)}: request ${n} failed\n${frames.join("\n")}"
    end
  end
  entries.join("\n")
end

fn read_line(crashes :: List<Crash>, line :: String) -> List<Crash> do
  case (line.words(), crashes) do
    ("ERROR" :: host :: error :: _, _) -> Crash {
      host: host,
      error: error.remove_suffix(":"),
      frames: []
    } :: crashes
    (["at", frame], latest :: earlier) -> %{latest | frames: latest.frames.append(frame)} :: earlier
    _ -> crashes
  end
end

fn culprit(crash :: Crash) -> String do
  crash.frames
    |> List.find(fn frame -> frame.starts_with("app.") end)
    |> Option.map(fn frame -> frame.split(":").head() end)
    |> Option.unwrap_or("a library")
end

pub fn run(size :: Int) -> String do
  let groups = log(size).lines()
    |> List.reduce([], read_line)
    |> List.reverse
    |> List.group_by(fn crash -> (crash.error, culprit(crash)) end)
    |> Map.to_list
    |> List.sort_by(fn ((key, crashes)) -> (-crashes.length(), key) end)
  let lines = for ((error, place), crashes) in groups do
    let hosts = crashes.map(fn crash -> crash.host end).uniq().sort()
    "${crashes.length()} x ${error} in ${place} on ${hosts.join(", ")}"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
