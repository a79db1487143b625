# Interpret shunting orders for a freight yard: pull wagons, push them and dispatch trains.
from Orders import step
import Yards

let sidings = ["north", "south", "docks"]

fn orders_for(n :: Int) -> List<String> do
  let count = 3 + n % 4
  let wagons = (0..count).map(fn k -> "W${n * 10 + k}" end)
  let pushes = for k in 0..3 do
    "push ${[1, count - 2, 1].get(k)} to ${sidings.get((n * n + k * (1 + n % 2)) % 3)}"
  end
  let last = case n % 13 do
    0 -> "pull 9 from entry"
    7 -> "wait for signal"
    _ -> "depart ${sidings.get(n % 3)}"
  end
  ["arrive entry ${wagons.join(" ")}", "pull ${count} from entry"] ++ pushes.append(last)
end

pub fn run(size :: Int) -> String do
  let script = (0..size).map(orders_for).flatten().join("\n")
  let tracks = Map.from_list(("entry" :: sidings).map(fn name -> (name, []) end))
  let yard = script.lines().reduce(
    Yard {
      tracks: tracks,
      engine: [],
      trains: [],
      refused: []
    },
    step
  )
  let refusals = for {reason, count} in yard.refused.frequencies() do
    "${count} times ${reason}"
  end
  let summary = "${yard.trains.length()} trains, ${yard.engine.length()} wagons left on the engine"
  (summary :: yard.trains.drop(yard.trains.length() - 5) ++ refusals).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
