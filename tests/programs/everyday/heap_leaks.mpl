# Analyze the garbage collection logs of several services for pauses and heap growth.
let services = ["billing", "search", "mailer", "gateway", "reports"]

struct Collection do
  program :: String
  second :: Int
  full :: Bool
  before :: Int
  left :: Int
  pause :: Int
end

fn log_line(n :: Int) -> String do
  let prefix = "[${n * 3}s][${services.get(n % 5)}]"
  let left = 200 + n * n % 37 + n % 5 % 3 * n / 20
  let heap = "${left + 100 + n * 13 % 400}M->${left}M(2048M)"
  case n % 11 do
    0 -> "${prefix} Pause Full (Allocation Failure) ${heap} ${150 + n * 7 % 300}ms"
    4 | 9 -> "${prefix} Concurrent Mark Cycle ${n % 90}ms"
    _ -> "${prefix} Pause Young (Normal) ${heap} ${2 + n * 7 % 23}ms"
  end
end

fn parse(line :: String) -> Collection? do
  let [_, second, program, kind, before, left, pause] = Regex.captures(
    ~r/^\[(\d+)s\]\[(\w+)\] Pause (\w+) \(.*\) (\d+)M->(\d+)M\S* (\d+)ms/,
    line
  )?
  Some(Collection {
    program: program,
    second: second.to_int()?,
    full: kind == "Full",
    before: before.to_int()?,
    left: left.to_int()?,
    pause: pause.to_int()?
  })
end

# Return the slope of the best-fit line, in megabytes per hour.
fn growth(collections :: List<Collection>) -> Int do
  let count = collections.length()
  let times = collections.map(fn c -> c.second end).sum()
  let heaps = collections.map(fn c -> c.left end).sum()
  let products = collections.map(fn c -> c.second * c.left end).sum()
  let squares = collections.map(fn c -> c.second * c.second end).sum()
  Math.max(0, count * products - times * heaps) * 3600 / (count * squares - times * times)
end

fn report(program :: String, collections :: List<Collection>) -> String do
  let paused = collections.map(fn c -> c.pause end).sum()
  let freed = collections.map(fn c -> c.before - c.left end).sum()
  let full = collections.count(fn c -> c.full end)
  let worst = collections.max_by(fn c -> c.pause end).unwrap()
  let slope = growth(collections)
  let verdict = if slope > 30 do
    "leaks ${slope} MB an hour"
  else
    "steady"
  end
  "${program}: ${paused} ms paused, worst at ${worst.second} s, ${full} full, ${freed} MB freed, ${verdict}"
end

pub fn run(size :: Int) -> String do
  let log = (0..size).map(log_line).join("\n")
  let by_program = log.lines().filter_map(parse).group_by(fn c -> c.program end)
  by_program
    .keys()
    .sort()
    .map(fn program -> report(program, by_program.get(program)) end)
    .join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
