# Parse opening hours like "Mo-Fr 08:00-12:30,14:00-18:00; We off" to find the open shops.
from Hours import day_name, is_open, parse
from Sample import sign

pub fn run(size :: Int) -> String do
  let results = (0..size).map(sign).map(parse)
  let weeks = results.filter_map(Result.ok)
  let open = for (day, hour) in [(0, 7), (2, 13), (3, 20), (5, 15), (6, 11)] do
    "${day_name(day)} at ${hour}: ${weeks.count(fn week -> is_open(week, day, hour * 60) end)} open"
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
