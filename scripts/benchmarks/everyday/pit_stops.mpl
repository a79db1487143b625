# Choose the pit stop laps and tyres for a motor race by dynamic programming over laps.
struct Tyre do
  name :: String
  pace :: Int
  wear :: Int
  life :: Int
end

struct Circuit do
  laps :: Int
  pit_loss :: Int
  roughness :: Int
end

struct Plan do
  millis :: Int
  changed_at :: Int
  tyre :: String
end

let tyres = [
  Tyre {
    name: "soft",
    pace: 88_000,
    wear: 14,
    life: 18
  },
  Tyre {
    name: "medium",
    pace: 88_600,
    wear: 8,
    life: 28
  },
  Tyre {
    name: "hard",
    pace: 89_100,
    wear: 5,
    life: 40
  }
]

fn circuit(n :: Int, laps :: Int) -> Circuit = Circuit {
  laps: laps,
  pit_loss: 17_000 + n * 1900 % 9000,
  roughness: 7 + n * 5 % 11
}

# Tyres lose time with every lap, and more so early in the race, when the car is heavy with fuel.
fn stint(circuit :: Circuit, tyre :: Tyre, start :: Int, laps :: Int) -> Int do
  let worn = tyre.wear * circuit.roughness * laps * (laps - 1) / 2
  let stop = if start == 0 do
    0
  else
    circuit.pit_loss
  end
  stop + tyre.pace * laps + worn * (300 - start) / 250
end

fn best_plans(circuit :: Circuit) -> List<Plan> do
  let grid = Plan {
    millis: 0,
    changed_at: 0,
    tyre: ""
  }
  Iter.reduce(1..circuit.laps + 1, [grid], fn best, lap ->
    let options = tyres.flat_map(fn tyre ->
      for start in Math.max(lap - tyre.life, 0)..lap do
        Plan {
          millis: best.get(start).millis + stint(circuit, tyre, start, lap - start),
          changed_at: start,
          tyre: tyre.name
        }
      end
    end)
    best.append(options.min_by(fn plan -> plan.millis end).unwrap())
  end)
end

fn stints(_ :: List<Plan>, 0) -> List<String> = []
fn stints(best, lap) do
  let plan = best.get(lap)
  stints(best, plan.changed_at).append("${plan.tyre} to lap ${lap}")
end

pub fn run(size :: Int) -> String do
  let lines = for n in 0..3 do
    let track = circuit(n, size)
    let best = best_plans(track)
    "race ${n + 1}: ${best.last().millis / 1000} s on ${stints(best, track.laps).join(", ")}"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
