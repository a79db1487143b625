# Find cows with a reduced yield, or salty milk from one teat, in a milking robot's log.
let teats = ["front left", "front right", "rear left", "rear right"]

let herd = 37

struct Milking do
  day :: Int
  cow :: String
  grams :: Int
  conductivity :: List<Int>
end

fn log_line(n :: Int) -> String do
  let cow = n * 11 % herd
  let day = n / (2 * herd)
  let start = "day ${day} | cow DE${4100 + cow}"
  if n % 29 == 0 do
    return "${start} | REFUSED | too soon after the last visit"
  end
  let loss = if cow % 6 == 0 do
    Math.min(day * 350, 7000)
  else
    0
  end
  let readings = for teat in 0..4 do
    let raised = if cow % 5 == 0 and teat == cow % 4 do
      n % 17
    else
      0
    end
    "${48 + (n + teat * 3) % 7 + raised}"
  end
  "${start} | MILKED | ${11000 + cow * 90 + n * n % 1300 - loss} g | ${readings.join("/")}"
end

fn number(text :: String) -> Int = text.to_int().unwrap()

fn parse(line :: String) -> Milking? do
  case line.split(" | ") do
    [day, cow, "MILKED", weight, readings] -> Some(Milking {
      day: number(day.remove_prefix("day ")),
      cow: cow.remove_prefix("cow "),
      grams: number(weight.remove_suffix(" g")),
      conductivity: readings.split("/").map(number)
    })
    _ -> None
  end
end

fn mean_yield(milkings :: List<Milking>) -> Int do
  milkings.map(fn m -> m.grams end).sum() / milkings.length()
end

fn salty_teats(milking :: Milking) -> List<String> do
  let lowest = milking.conductivity.min().unwrap()
  for (teat, reading) in teats.zip(milking.conductivity) when reading * 100 > lowest * 120 do
    teat
  end
end

fn findings(cow :: String, milkings :: List<Milking>) -> List<String> do
  let (recent, earlier) = milkings.partition(fn m -> m.day > milkings.last().day - 2 end)
  let salty = for {teat, count} in milkings.flat_map(salty_teats).frequencies() when count >= 2 do
    "${cow}: ${teat} salty ${count} times"
  end
  if not earlier.is_empty() and mean_yield(recent) * 100 < mean_yield(earlier) * 90 do
    "${cow}: down from ${mean_yield(earlier)} g to ${mean_yield(recent)} g" :: salty
  else
    salty
  end
end

pub fn run(size :: Int) -> String do
  let log = (0..size).map(log_line).join("\n")
  let milkings = log.lines().filter_map(parse)
  let by_cow = milkings.group_by(fn m -> m.cow end)
  let alerts = by_cow.keys().sort().flat_map(fn cow -> findings(cow, by_cow.get(cow)) end)
  ("${milkings.length()} milkings of ${mean_yield(milkings)} g" :: alerts).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
