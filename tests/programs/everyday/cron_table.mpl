# Parse a crontab and find the busiest minutes of the week.
struct Entry do
  minutes :: List<Int>
  hours :: List<Int>
  days :: List<Int>
end

fn number(text :: String, limit :: Int) -> Int ! String do
  case text.to_int() do
    Some(n) when n < limit -> Ok(n)
    _ -> Err("bad value '${text}'")
  end
end

fn part(text :: String, limit :: Int) -> List<Int> ! String do
  let (span, step) = text.split_once("/").unwrap_or((text, "1"))
  let by = number(step, limit)?
  case span.split("-") do
    ["*"] -> Ok((0..limit).step(by))
    [only] -> Ok([number(only, limit)?])
    [low, high] -> Ok((number(low, limit)?..number(high, limit)? + 1).step(by))
    _ -> Err("bad range '${span}'")
  end
end

fn field(text :: String, limit :: Int) -> List<Int> ! String do
  let parts = Result.all(text.split(",").map(fn piece -> part(piece, limit) end))?
  Ok(parts.flatten().uniq())
end

fn parse(line :: String) -> Entry ! String do
  case line.words() do
    [minutes, hours, days, _] -> Ok(Entry {
      minutes: field(minutes, 60)?,
      hours: field(hours, 24)?,
      days: field(days, 7)?
    })
    _ -> Err("four fields expected")
  end
end

fn starts(entry :: Entry) -> List<(Int, Int, Int)> do
  entry.days.flat_map(fn day ->
    entry.hours.flat_map(fn hour -> entry.minutes.map(fn minute -> (day, hour, minute) end) end)
  end)
end

pub fn run(size :: Int) -> String do
  let minutes = ["*/20", "5,35", "0", "10-40/15", "15,45-47", "61", "30"]
  let hours = ["*/8", "9-11", "0,12", "3", "6-18/6"]
  let days = ["*", "1-5", "0,6", "3"]
  let results = for n in 0..size do
    parse("${minutes.get(n % 7)} ${hours.get(n % 5)} ${days.get(n % 4)} job${n}")
  end
  let load = results.filter_map(Result.ok).flat_map(starts).frequencies()
  let busiest = load.to_list().sort_by(fn ((time, jobs)) -> (-jobs, time) end).take(5)
  let lines = for ((day, hour, minute), jobs) in busiest do
    "day ${day} ${hour}:${"${minute}".pad_start(2, "0")} has ${jobs}"
  end
  "${results.count(Result.is_err)} bad lines; ${lines.join(", ")}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
