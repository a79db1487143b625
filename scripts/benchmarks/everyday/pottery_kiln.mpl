# Simulate a kiln controller on a ramp-and-hold schedule, and compare its settings by error.
struct Gains do
  proportional :: Float
  integral :: Float
  derivative :: Float
end

struct Kiln do
  coils :: Float
  chamber :: Float
  summed :: Float
  last_error :: Float
  overshoot :: Float
  minutes_off :: Int
  energy :: Float
end

let room = 20.0

# Each segment is a target temperature and a duration in minutes.
let segments = [(100.0, 60), (100.0, 30), (600.0, 200), (1000.0, 160), (1000.0, 30), (800.0, 120)]

fn setpoints(_ :: Float, []) -> List<Float> = []
fn setpoints(start, ((goal, minutes) :: rest)) do
  let ramp = (1..minutes + 1).map(fn m ->
    start + (goal - start) * m.to_float() / minutes.to_float()
  end)
  ramp ++ setpoints(goal, rest)
end

fn next_minute(kiln :: Kiln, gains :: Gains, wanted :: Float) -> Kiln do
  let error = wanted - kiln.chamber
  let demand = gains.proportional * error
    + gains.integral * kiln.summed
    + gains.derivative * (error - kiln.last_error)
  let power = Math.clamp(demand, 0.0, 1.0)
  let flow = (kiln.coils - kiln.chamber) * 0.15
  Kiln {
    coils: kiln.coils + power * 40.0 - flow,
    chamber: kiln.chamber + flow * 0.2 - (kiln.chamber - room) * 0.005,
    summed: if power == demand do
      kiln.summed + error
    else
      kiln.summed
    end,
    last_error: error,
    overshoot: Math.max(kiln.overshoot, -error),
    minutes_off: if Math.abs(error) > 5.0 do
      kiln.minutes_off + 1
    else
      kiln.minutes_off
    end,
    energy: kiln.energy + power * 0.1
  }
end

fn fire(gains :: Gains, schedule :: List<Float>) -> Kiln do
  let cold = Kiln {
    coils: room,
    chamber: room,
    summed: 0.0,
    last_error: 0.0,
    overshoot: 0.0,
    minutes_off: 0,
    energy: 0.0
  }
  schedule.reduce(cold, fn kiln, wanted -> next_minute(kiln, gains, wanted) end)
end

pub fn run(size :: Int) -> String do
  let schedule = setpoints(room, segments)
  let lines = for n in 0..size do
    let gains = Gains {
      proportional: 0.01 * (1 + n % 5).to_float(),
      integral: 0.0004 * (1 + n % 3).to_float(),
      derivative: 0.03 * (n % 4).to_float()
    }
    let kiln = fire(gains, schedule)
    "setting ${n}: ${kiln.minutes_off} minutes off, ${kiln.overshoot.format(1)} over, ${kiln.energy.format(2)} kWh"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
