# Parse, shift, inspect and format timestamps.
fn run(n :: Int) -> String ! String do
  let values = for i in 0..n do
    let start = DateTime.from_iso8601("2026-0${i % 9 + 1}-1${i % 10}T08:30:00Z")?
    let due = start.add(i % 500, :hour)
    due.weekday()
      + due.month()
      + due.to_iso8601().length()
      + due.format("%Y-%m-%d %H:%M", "Europe/Berlin").length()
  end
  Ok("${values.sum()}")
end

fn main() = println(run(Env.args().head().to_int().unwrap()).unwrap())
