# Simulate rotational grazing with grass regrowth, and compare several herd sizes.
from Farms import graze, move_on
from Paddocks import grow, growth_rate

let appetite = 16.0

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
