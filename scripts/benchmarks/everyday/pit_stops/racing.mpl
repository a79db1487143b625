# Tyres, circuits and the time of a stint.
pub struct Tyre do
  name :: String
  pace :: Int
  wear :: Int
  life :: Int
end

pub struct Circuit do
  laps :: Int
  pit_loss :: Int
  roughness :: Int
end

pub fn circuit(n :: Int, laps :: Int) -> Circuit = Circuit {
  laps: laps,
  pit_loss: 17_000 + n * 1900 % 9000,
  roughness: 7 + n * 5 % 11
}

# Tyres lose time with every lap, and more so early in the race, when the car is heavy with fuel.
pub fn stint(circuit :: Circuit, tyre :: Tyre, start :: Int, laps :: Int) -> Int do
  let worn = tyre.wear * circuit.roughness * laps * (laps - 1) / 2
  let stop = if start == 0 do
    0
  else
    circuit.pit_loss
  end
  stop + tyre.pace * laps + worn * (300 - start) / 250
end
