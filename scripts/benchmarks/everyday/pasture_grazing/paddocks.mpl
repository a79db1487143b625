# The grass of a paddock.
pub struct Paddock do
  hectares :: Float
  cover :: Float
end

# In kg of dry grass: the minimum and maximum per hectare, and a cow's daily intake.
let stubble = 1500.0

let ceiling = 4200.0

pub fn growth_rate(day :: Int) -> Float do
  let season = [0.1, 0.2, 0.6, 1.1, 1.3, 1.0, 0.7, 0.6, 0.8, 0.5, 0.2, 0.1].get(day / 30 % 12)
  let weather = if day * day % 17 < 4 do
    0.5
  else
    1.0
  end
  0.055 * season * weather
end

pub fn grow(paddock :: Paddock, rate :: Float) -> Paddock do
  %{paddock | cover: paddock.cover + rate * paddock.cover * (1.0 - paddock.cover / ceiling)}
end

pub fn on_offer(paddock :: Paddock) -> Float =
  Math.max(0.0, paddock.cover - stubble) * paddock.hectares
