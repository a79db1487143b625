# Pair the entries and exits in a car park's barrier log, and compute the fees.
struct Park do
  inside :: Map<String, Int>
  takings :: Map<String, Int>
  peak :: Int
  strays :: List<String>
end

fn two(n :: Int) -> String = n.to_string().pad_start(2, "0")

fn log_line(n :: Int, size :: Int) -> String do
  let minute = n * 1440 / size
  let car = (n / 2 + n % 2 * (200 - n / 40 % 5)) * 37 % 211
  let way = if n % 2 == 0 do
    "in"
  else
    "out"
  end
  let event = if n % 29 == 28 do
    "paper low"
  else
    "${way} plate=KL-${100 + car}"
  end
  "[${two(minute / 60)}:${two(minute % 60)}] gate-${n % 3}: ${event}"
end

fn fee(minutes) when minutes <= 10 = 0
fn fee(minutes) = Math.min(1800, (minutes + 29) / 30 * 120)

fn pass(park :: Park, line :: String) -> Park do
  case Regex.captures(~r/^\[(\d\d):(\d\d)\] (\S+): (in|out) plate=(\S+)$/, line) do
    Some([_, hours, minutes, gate, way, plate]) ->
      let now = hours.to_int().unwrap() * 60 + minutes.to_int().unwrap()
      case (way, park.inside.find(plate)) do
        ("in", _) ->
          let inside = park.inside.put(plate, now)
          %{park | inside: inside, peak: Math.max(park.peak, inside.size())}
        (_, Some(since)) ->
          let cents = fee(now - since)
          let takings = park.takings.update(gate, cents, fn sum -> sum + cents end)
          %{park | inside: park.inside.delete(plate), takings: takings}
        (_, None) -> %{park | strays: park.strays.append("${plate} at ${hours}:${minutes}")}
      end
    _ -> park
  end
end

pub fn run(size :: Int) -> String do
  let log = for n in 0..size do
    log_line(n, size)
  end
  let park = log.reduce(
    Park {
      inside: %{},
      takings: %{},
      peak: 0,
      strays: []
    },
    pass
  )
  let gates = for (gate, cents) in park.takings.to_list().sort() do
    "${gate}: ${cents / 100}.${two(cents % 100)}"
  end
  let notes = [
    "most cars at once: ${park.peak}",
    "still inside: ${park.inside.keys().sort().join(" ")}",
    "never seen going in: ${park.strays.join(", ")}"
  ]
  (gates ++ notes).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
