# Compute latency percentiles for each route from a log that is parsed with a regex.
struct Call do
  verb :: String
  route :: String
  status :: Int
  millis :: Int
end

fn log_line(n :: Int) -> String do
  if n % 17 == 0 do
    return "[warn] the pool is ${n % 100}% full"
  end
  let verb = ["GET", "GET", "POST", "PUT"].get(n % 4)
  let resource = ["users", "orders", "items", "carts", "reviews"].get(n % 5)
  let status = if n % 23 == 0 do
    500
  else
    200
  end
  "[info] ${verb} /${resource}/${n * 13 % 997} -> ${status} in ${n * 7919 % 870 + 3}ms"
end

fn parse(line :: String) -> Call? do
  let pattern = ~r/^\[info\] (\w+) (\S+) -> (\d+) in (\d+)ms$/
  let [_, verb, path, status, millis] = Regex.captures(pattern, line)?
  Some(Call {
    verb: verb,
    route: Regex.replace(~r/\d+/, path, ":id"),
    status: status.to_int()?,
    millis: millis.to_int()?
  })
end

fn percentile(sorted :: List<Int>, percent :: Int) -> Int do
  sorted.get((sorted.length() - 1) * percent / 100)
end

fn summary(calls :: List<Call>) -> String do
  let times = calls.map(fn one -> one.millis end).sort()
  let failed = calls.count(fn one -> one.status >= 500 end)
  let marks = for percent in [50, 90, 99] do
    "p${percent}=${percentile(times, percent)}"
  end
  "${marks.join(" ")} failed=${failed}/${calls.length()}"
end

pub fn run(size :: Int) -> String do
  let groups = (0..size)
    .map(log_line)
    .filter_map(parse)
    .group_by(fn one -> (one.route, one.verb) end)
  let lines = for (route, verb) in groups.keys().sort() do
    "${verb} ${route} ${summary(groups.get((route, verb)))}"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
