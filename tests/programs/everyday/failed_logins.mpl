# Find addresses with three failed logins within two minutes in a key=value log.
struct Watch do
  failures :: Map<String, List<Int>>
  alerts :: List<String>
end

fn two_digits(n :: Int) -> String = n.to_string().pad_start(2, "0")

fn log_line(n :: Int) -> String do
  let second = n * 3
  let time = [second / 3600, second / 60 % 60, second % 60].map(two_digits).join(":")
  let result = if n * 7 % 10 < 7 do
    "denied"
  else
    "ok"
  end
  "time=${time} ip=10.0.0.${n * n / 3 % 29} user=u${n % 50} result=${result}"
end

fn parse(line :: String) -> Map<String, String> do
  line.words().filter_map(fn word -> word.split_once("=") end)
    |> Map.from_list
end

fn seconds(time :: String) -> Int do
  time.split(":").filter_map(String.to_int).reduce(0, fn total, part -> total * 60 + part end)
end

fn observe(watch :: Watch, entry :: Map<String, String>) -> Watch do
  let ip = entry.get("ip")
  if entry.get("result") == "ok" do
    return %{watch | failures: watch.failures.delete(ip)}
  end
  let now = seconds(entry.get("time"))
  let recent = watch.failures.get_or(ip, []).drop_while(fn then -> now - then > 120 end).append(now)
  if recent.length() >= 3 do
    Watch {
      failures: watch.failures.delete(ip),
      alerts: watch.alerts.append("${entry.get("time")} ${ip} as ${entry.get("user")}")
    }
  else
    %{watch | failures: watch.failures.put(ip, recent)}
  end
end

pub fn run(size :: Int) -> String do
  let watch = (0..size).map(log_line).map(parse).reduce(
    Watch {
      failures: %{},
      alerts: []
    },
    observe
  )
  "${watch.failures.size()} are watched\n${watch.alerts.join("\n")}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
