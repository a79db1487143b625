# Opening hours and their parser.
pub type Span = (Int, Int)

pub type Week = Map<Int, List<Span>>

let day_names = ["Mo", "Tu", "We", "Th", "Fr", "Sa", "Su"]

pub fn day_name(day :: Int) -> String = day_names.get(day)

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
pub fn parse(text :: String) -> Week ! String do
  Ok(Result.all(text.split(";").map(parse_rule))?.reduce(%{}, Map.merge))
end

pub fn is_open(week :: Week, day :: Int, minute :: Int) -> Bool do
  week.get_or(day, []).any(fn ((from, to)) -> from <= minute and minute < to end)
end
