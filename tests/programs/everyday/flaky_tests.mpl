# Find tests that both passed and failed on the same commit in a CI log.
let suites = ["api", "billing", "search", "upload"]

let result_line = ~r/^\[(\w+)\] (\S+) \.\.\. (ok|FAILED) \((\d+) ms\)$/

struct Attempt do
  commit :: String
  name :: String
  passed :: Bool
  millis :: Int
end

fn log_line(n :: Int) -> String do
  let commit = (48_000 + n / 90 * 7919).to_base(16)
  let number = n % 30
  if n % 17 == 0 do
    "[${commit}] restarting worker ${n % 4}"
  else
    let outcome = if (n * n + n / 7) % 13 == 4 do
      "FAILED"
    else
      "ok"
    end
    "[${commit}] ${suites.get(number % 4)}::case_${number} ... ${outcome} (${5 + n * 37 % 900} ms)"
  end
end

fn parse(line :: String) -> Attempt? do
  case Regex.captures(result_line, line) do
    Some([_, commit, name, outcome, millis]) -> Some(Attempt {
      commit: commit,
      name: name,
      passed: outcome == "ok",
      millis: millis.to_int()?
    })
    _ -> None
  end
end

pub fn run(size :: Int) -> String do
  let log = (0..size).map(log_line).join("\n")
  let attempts = log.lines().filter_map(parse)
  let groups = attempts.group_by(fn a -> (a.name, a.commit) end)
  let flaky = groups.to_list().reduce(%{}, fn (flaky, ((name, _), group)) ->
    let failed = group.filter(fn a -> not a.passed end)
    if failed.is_empty() or failed.length() == group.length() do
      flaky
    else
      let (commits, lost) = flaky.get_or(name, (0, 0))
      flaky.put(name, (commits + 1, lost + failed.map(fn a -> a.millis end).sum()))
    end
  end)
  let ranked = flaky.to_list().sort_by(fn ((name, (commits, lost))) -> (-commits, -lost, name) end)
  let lines = for (name, (commits, lost)) in ranked do
    "${name}: flaky on ${commits} commits, ${lost} ms lost"
  end
  lines.append("${attempts.length()} attempts").join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
