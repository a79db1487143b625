# Simulate rotational grazing with grass regrowth, and compare several herd sizes.
struct Paddock do
  hectares :: Float
  cover :: Float
end

struct Farm do
  paddocks :: List<Paddock>
  grazed :: Int
  moves :: Int
  eaten :: Float
  hay :: Float
end

# In kg of dry grass: the minimum and maximum per hectare, and a cow's daily intake.
let stubble = 1500.0

let ceiling = 4200.0

let appetite = 16.0

fn growth_rate(day :: Int) -> Float do
  let season = [0.1, 0.2, 0.6, 1.1, 1.3, 1.0, 0.7, 0.6, 0.8, 0.5, 0.2, 0.1].get(day / 30 % 12)
  let weather = if day * day % 17 < 4 do
    0.5
  else
    1.0
  end
  0.055 * season * weather
end

fn grow(paddock :: Paddock, rate :: Float) -> Paddock do
  %{paddock | cover: paddock.cover + rate * paddock.cover * (1.0 - paddock.cover / ceiling)}
end

fn on_offer(paddock :: Paddock) -> Float = Math.max(0.0, paddock.cover - stubble) * paddock.hectares

fn move_on(farm :: Farm, demand :: Float) -> Farm do
  if on_offer(farm.paddocks.get(farm.grazed)) >= demand do
    return farm
  end
  let (index, best) = farm.paddocks
    .enumerate()
    .max_by(fn ((_, paddock)) -> on_offer(paddock) end)
    .unwrap()
  if on_offer(best) >= demand do
    %{farm | grazed: index, moves: farm.moves + 1}
  else
    farm
  end
end

fn graze(farm :: Farm, demand :: Float) -> Farm do
  let paddock = farm.paddocks.get(farm.grazed)
  let bite = Math.min(demand, on_offer(paddock))
  let shorter = %{paddock | cover: paddock.cover - bite / paddock.hectares}
  %{farm |
    paddocks: farm.paddocks.set(farm.grazed, shorter),
    eaten: farm.eaten + bite,
    hay: farm.hay + (demand - bite)
  }
end

fn simulate(cows :: Int, days :: Int) -> Farm do
  let paddocks = for n in 0..12 do
    Paddock {
      hectares: 1.5 + (n * 7 % 5).to_float() * 0.4,
      cover: 1800.0 + n.to_float() * 70.0
    }
  end
  let demand = cows.to_float() * appetite
  let start = Farm {
    paddocks: paddocks,
    grazed: 0,
    moves: 0,
    eaten: 0.0,
    hay: 0.0
  }
  Iter.reduce(0..days, start, fn (farm, day) ->
    let rate = growth_rate(day)
    %{farm | paddocks: farm.paddocks.map(fn paddock -> grow(paddock, rate) end)}
      |> move_on(demand)
      |> graze(demand)
  end)
end

pub fn run(size :: Int) -> String do
  let lines = for cows in [30, 45, 60, 80] do
    let farm = simulate(cows, size)
    "${cows} cows: ${farm.moves} moves, ${farm.eaten.to_int()} kg of grass, ${farm.hay.to_int()} kg of hay"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
