# The search for the best plan.
from Racing import stint

pub struct Plan do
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

pub fn best_plans(circuit :: Circuit) -> List<Plan> do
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

pub fn stints(_ :: List<Plan>, 0) -> List<String> = []
fn stints(best, lap) do
  let plan = best.get(lap)
  stints(best, plan.changed_at).append("${plan.tyre} to lap ${lap}")
end
