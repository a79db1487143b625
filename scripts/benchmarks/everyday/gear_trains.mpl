# Propagate speeds through a graph of gears, shafts and belts to find the output speed or a jam.
type Coupling do
  Teeth
  Shaft
  Belt
end

struct Machine do
  teeth :: List<Int>
  couplings :: List<(Int, Int, Coupling)>
end

type Drives = Map<Int, List<(Int, Float)>>

let kinds = [Teeth, Shaft, Teeth, Belt, Teeth]

let motor_rpm = 1450.0

fn machine(n :: Int) -> Machine do
  let wheels = 20 + n % 13
  let train = (1..wheels).map(fn w ->
    (Math.max(w - 1 - (n + w) % 3, 0), w, kinds.get((n + w * w) % 5))
  end)
  let extra = if n % 3 == 0 do
    [(wheels - 4, wheels - 2, Teeth)]
  else
    []
  end
  Machine {
    teeth: (0..wheels).map(fn w -> 12 + (n * 7 + w * 29) % 49 end),
    couplings: train ++ extra
  }
end

fn ratio(Teeth, driver :: Int, driven :: Int) -> Float = -driver.to_float() / driven.to_float()
fn ratio(Belt, driver, driven) = driver.to_float() / driven.to_float()
fn ratio(Shaft, _, _) = 1.0

fn drives_of(machine :: Machine) -> Drives do
  machine.couplings.reduce(%{}, fn (drives, (a, b, coupling)) ->
    let factor = ratio(coupling, machine.teeth.get(a), machine.teeth.get(b))
    let forth = drives.put(a, drives.get_or(a, []).append((b, factor)))
    forth.put(b, forth.get_or(b, []).append((a, 1.0 / factor)))
  end)
end

# The speed of every wheel, or the first wheel that would have to turn at two speeds.
fn spread(drives :: Drives, pending :: Queue<(Int, Float)>, speeds :: Map<Int, Float>) -> Map<Int, Float> ! Int do
  case pending.try_pop() do
    None -> Ok(speeds)
    Some(((wheel, rpm), rest)) -> case speeds.find(wheel) do
      Some(known) when Math.abs(known / rpm - 1.0) > 1e-9 -> Err(wheel)
      Some(_) -> spread(drives, rest, speeds)
      None ->
        let more = drives
          .get(wheel)
          .reduce(rest, fn (queue, (other, factor)) -> queue.push((other, rpm * factor)) end)
        spread(drives, more, speeds.put(wheel, rpm))
    end
  end
end

fn verdict(machine :: Machine) -> String do
  case spread(drives_of(machine), Queue.new().push((0, motor_rpm)), %{}) do
    Err(wheel) -> "jams at wheel ${wheel}"
    Ok(speeds) ->
      let output = Math.floor(speeds.get(machine.teeth.length() - 1))
      "gives ${output} rpm, ${speeds.values().count(fn rpm -> rpm < 0.0 end)} wheels turn backwards"
  end
end

pub fn run(size :: Int) -> String = (0..size)
  .map(fn n -> "machine ${n} ${verdict(machine(n))}" end)
  .join("\n")

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
