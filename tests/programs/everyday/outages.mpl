# Find service outages in a key=value log of health checks.
struct Check do
  time :: Int
  host :: String
  healthy :: Bool
end

struct Watch do
  down_since :: Map<String, Int>
  outages :: List<(String, Int)>
end

fn log_line(n :: Int) -> String do
  let host = ["api", "db", "mail", "search", "cache", "files", "auth"].get(n % 7)
  let status = if (n / 20 * 37 + n % 7 * 11) % 13 < 3 do
    503
  else
    200
  end
  if n % 53 == 52 do
    "level=warn msg=restarted"
  else
    "time=${1000 + n * 5} level=info host=${host} status=${status} ms=${n * 31 % 400}"
  end
end

fn parse(line :: String) -> Check? do
  let fields = line.words().filter_map(fn word -> word.split_once("=") end)
    |> Map.from_list
  Some(Check {
    time: fields.find("time")?.to_int()?,
    host: fields.find("host")?,
    healthy: fields.find("status")?.to_int()? < 500
  })
end

fn observe(watch :: Watch, check :: Check) -> Watch do
  case (watch.down_since.find(check.host), check.healthy) do
    (None, false) -> %{watch | down_since: watch.down_since.put(check.host, check.time)}
    (Some(since), true) -> Watch {
      down_since: watch.down_since.delete(check.host),
      outages: watch.outages.append((check.host, check.time - since))
    }
    _ -> watch
  end
end

pub fn run(size :: Int) -> String do
  let log = (0..size).to_list().map(log_line).join("\n")
  let checks = log.lines().filter_map(parse)
  let watch = checks.reduce(
    Watch {
      down_since: %{},
      outages: []
    },
    observe
  )
  let report = for {host, outages} in watch.outages.group_by(Tuple.first) do
    let seconds = outages.map(Tuple.second)
    "${host}: ${seconds.length()} outages, ${seconds.sum()} s, longest ${seconds.max().unwrap()} s"
  end
  let still_down = watch.down_since.keys().sort().join(", ")
  "${checks.length()} checks\n${report.sort().join("\n")}\nstill down: ${still_down}"
end

fn main() do
  println(run(Env.args().head().to_int().unwrap()))
end
