# Model house wiring as trees to find which fuses blow at each hour and what stays powered.
let appliances = [
  ("kettle", 2000),
  ("lamp", 40),
  ("fridge", 150),
  ("heater", 1500),
  ("television", 120),
  ("washer", 2200),
  ("router", 15)
]

let hours = [3, 7, 13, 19]

type Wiring do
  Appliance(name :: String, watts :: Int)
  Timed(on :: Int, off :: Int, Wiring)
  Fuse(label :: String, amps :: Int, List<Wiring>)
end

struct Draw do
  watts :: Int
  blown :: List<String>
end

fn wiring(label :: String, seed :: Int, depth :: Int) -> Wiring do
  if depth == 0 do
    let (name, watts) = appliances.get(seed % 7)
    let appliance = Appliance(name, watts)
    if watts > 1000 do
      Timed(seed % 17, seed % 17 + 6, appliance)
    else
      appliance
    end
  else
    let branches = for k in 0..2 + seed % 3 do
      wiring("${label}.${k + 1}", (seed * 31 + k * 17 + 5) % 1009, depth - 1)
    end
    Fuse(label, [16, 25, 40].get(depth - 1), branches)
  end
end

fn draw(part :: Wiring, hour :: Int) -> Draw do
  case part do
    Appliance(_, watts) -> Draw {
      watts: watts,
      blown: []
    }
    Timed(on, off, inner) when on <= hour and hour < off -> draw(inner, hour)
    Timed(_, _, _) -> Draw {
      watts: 0,
      blown: []
    }
    Fuse(label, amps, branches) ->
      let draws = branches.map(fn branch -> draw(branch, hour) end)
      let watts = draws.map(fn d -> d.watts end).sum()
      let blown = draws.flat_map(fn d -> d.blown end)
      if watts > amps * 230 do
        Draw {
          watts: 0,
          blown: blown.append(label)
        }
      else
        Draw {
          watts: watts,
          blown: blown
        }
      end
  end
end

fn installed(Appliance(_, watts)) = watts
fn installed(Timed(_, _, inner)) = installed(inner)
fn installed(Fuse(_, _, branches)) = branches.map(installed).sum()

fn report(n :: Int) -> String do
  let house = wiring("F", n, 3)
  let states = for hour in hours do
    let now = draw(house, hour)
    ("${hour}h ${now.watts} W" :: now.blown).join(" !")
  end
  "house ${n + 1}, ${installed(house)} W installed: ${states.join(", ")}"
end

pub fn run(size :: Int) -> String = (0..size).map(report).join("\n")

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
