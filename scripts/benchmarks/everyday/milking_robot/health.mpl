# Signs of illness.
import Milkings

let teats = ["front left", "front right", "rear left", "rear right"]

pub fn mean_yield(milkings :: List<Milking>) -> Int do
  milkings.map(fn m -> m.grams end).sum() / milkings.length()
end

fn salty_teats(milking :: Milking) -> List<String> do
  let lowest = milking.conductivity.min().unwrap()
  for (teat, reading) in teats.zip(milking.conductivity) when reading * 100 > lowest * 120 do
    teat
  end
end

pub fn findings(cow :: String, milkings :: List<Milking>) -> List<String> do
  let (recent, earlier) = milkings.partition(fn m -> m.day > milkings.last().day - 2 end)
  let salty = for {teat, count} in milkings.flat_map(salty_teats).frequencies() when count >= 2 do
    "${cow}: ${teat} salty ${count} times"
  end
  if not earlier.is_empty() and mean_yield(recent) * 100 < mean_yield(earlier) * 90 do
    "${cow}: down from ${mean_yield(earlier)} g to ${mean_yield(recent)} g" :: salty
  else
    salty
  end
end
