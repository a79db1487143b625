# Simulate a solar-powered house hourly, and compare the savings for several battery sizes.
let capacities = [0, 2500, 5000, 10000]

let most_watts = 2000

struct Hour do
  sun :: Int
  demand :: Int
  price :: Int
end

struct House do
  charge :: Int
  bought :: Int
  sold :: Int
  cost :: Int
  hours_off_grid :: Int
end

fn hour(n :: Int) -> Hour do
  let (day, clock) = (n / 24, n % 24)
  let daylight = Math.max(0, 36 - (clock - 13) * (clock - 13))
  let evening = clock >= 17 and clock < 22
  let (base, price) = if evening do
    (900, 42)
  else
    (250, 28)
  end
  Hour {
    sun: daylight * (15 + day * day * 7 % 83),
    demand: base + n * 37 % 300,
    price: price
  }
end

fn step(house :: House, now :: Hour, capacity :: Int) -> House do
  let surplus = now.sun - now.demand
  if surplus >= 0 do
    let stored = Math.min(Math.min(surplus, most_watts), capacity - house.charge)
    let sold = surplus - stored
    %{house |
      charge: house.charge + stored * 9 / 10,
      sold: house.sold + sold,
      cost: house.cost - sold * 8,
      hours_off_grid: house.hours_off_grid + 1
    }
  else
    let drawn = Math.min(Math.min(-surplus, most_watts), house.charge)
    let bought = -surplus - drawn
    if bought == 0 do
      %{house | charge: house.charge - drawn, hours_off_grid: house.hours_off_grid + 1}
    else
      %{house |
        charge: house.charge - drawn,
        bought: house.bought + bought,
        cost: house.cost + bought * now.price
      }
    end
  end
end

fn simulate(hours :: List<Hour>, capacity :: Int) -> House do
  let start = House {
    charge: 0,
    bought: 0,
    sold: 0,
    cost: 0,
    hours_off_grid: 0
  }
  hours.reduce(start, fn (house, now) -> step(house, now, capacity) end)
end

pub fn run(size :: Int) -> String do
  let hours = (0..size * 24).map(hour)
  let houses = capacities.map(fn capacity -> simulate(hours, capacity) end)
  let lines = for (capacity, house) in capacities.zip(houses) do
    let saved = (houses.head().cost - house.cost) / 1000
    "${capacity} Wh: ${house.bought / 1000} kWh bought, ${house.sold / 1000} sold, ${house.hours_off_grid} hours off the grid, ${saved} cents saved"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
