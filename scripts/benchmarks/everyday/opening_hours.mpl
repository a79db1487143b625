# Parse opening hours like "Mo-Fr 08:00-12:30,14:00-18:00; We off" to find the open shops.
type Span = (Int, Int)

type Week = Map<Int, List<Span>>

let day_names = ["Mo", "Tu", "We", "Th", "Fr", "Sa", "Su"]

fn sign(n :: Int) -> String do
  let weekdays = ["Mo-Fr", "Mo-Sa", "Tu-Fr", "Mo,Tu,Th-Sa", "Sa-We"].get(n % 5)
  let hours = if n % 3 == 0 do
    "0${7 + n % 2}:30-12:30,14:00-${17 + n % 4}:00"
  else
    "0${6 + n % 4}:00-${18 + n % 8}:15"
  end
  let extra = ["Sa 09:00-13:00", "We off", "Su 10:00-16:00; Mo off", "Th 09:00-21:00"].get(
    n % 7 % 4
  )
  let slip = if n % 19 == 0 do
    "; Sun 11:00-15:00"
  else if n % 23 == 0 do
    "; Fr 9-17"
  else
    ""
  end
  "${weekdays} ${hours}; ${extra}${slip}"
end

fn parse_day(text :: String) -> Int ! String = day_names.index_of(text).ok_or("'${text}' is no day")

fn parse_days(text :: String) -> List<Int> ! String do
  let (from, to) = text.split_once("-").unwrap_or((text, text))
  let first = parse_day(from)?
  let count = Int.modulo(parse_day(to)? - first, 7) + 1
  Ok((0..count).map(fn k -> (first + k) % 7 end))
end

fn parse_time(text :: String) -> Int ! String do
  case text.split(":").map(String.to_int) do
    [Some(hour), Some(minute)] when hour < 24 and minute < 60 -> Ok(hour * 60 + minute)
    _ -> Err("'${text}' is no time")
  end
end

fn parse_span(text :: String) -> Span ! String do
  case text.split("-") do
    [from, to] -> Ok((parse_time(from)?, parse_time(to)?))
    _ -> Err("'${text}' is no span")
  end
end

fn parse_rule(text :: String) -> Week ! String do
  let (selector, times) = text.trim().split_once(" ").ok_or("'${text}' is no rule")?
  let days = Result.all(selector.split(",").map(parse_days))?.flatten()
  let spans = if times == "off" do
    []
  else
    Result.all(times.split(",").map(parse_span))?
  end
  Ok(Map.from_list(days.map(fn day -> (day, spans) end)))
end

# A later rule overrides earlier rules for the same days.
fn parse(text :: String) -> Week ! String do
  Ok(Result.all(text.split(";").map(parse_rule))?.reduce(%{}, Map.merge))
end

fn is_open(week :: Week, day :: Int, minute :: Int) -> Bool do
  week.get_or(day, []).any(fn ((from, to)) -> from <= minute and minute < to end)
end

pub fn run(size :: Int) -> String do
  let results = (0..size).map(sign).map(parse)
  let weeks = results.filter_map(Result.ok)
  let open = for (day, hour) in [(0, 7), (2, 13), (3, 20), (5, 15), (6, 11)] do
    "${day_names.get(day)} at ${hour}: ${weeks.count(fn week -> is_open(week, day, hour * 60) end)} open"
  end
  let errors = results.filter_map(fn Err(reason) -> Some(reason) | Ok(_) -> None end)
  let complaints = for {reason, count} in errors.frequencies() do
    "${count} times ${reason}"
  end
  (open ++ complaints).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
