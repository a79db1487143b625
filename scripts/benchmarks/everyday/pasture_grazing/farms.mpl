# The moves of a herd between paddocks.
from Paddocks import on_offer

pub struct Farm do
  paddocks :: List<Paddock>
  grazed :: Int
  moves :: Int
  eaten :: Float
  hay :: Float
end

pub fn move_on(farm :: Farm, demand :: Float) -> Farm do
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

pub fn graze(farm :: Farm, demand :: Float) -> Farm do
  let paddock = farm.paddocks.get(farm.grazed)
  let bite = Math.min(demand, on_offer(paddock))
  let shorter = %{paddock | cover: paddock.cover - bite / paddock.hectares}
  %{farm |
    paddocks: farm.paddocks.set(farm.grazed, shorter),
    eaten: farm.eaten + bite,
    hay: farm.hay + (demand - bite)
  }
end
