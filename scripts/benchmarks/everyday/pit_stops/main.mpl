# Choose the pit stop laps and tyres for a motor race by dynamic programming over laps.
from Racing import circuit
from Strategy import best_plans, stints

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
