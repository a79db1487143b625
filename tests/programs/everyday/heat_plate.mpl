# Simulate heat diffusion in a metal plate with one hot edge, and draw the temperatures.
type Plate = List<List<Float>>

fn cold_plate(side :: Int) -> Plate do
  for row in 0..side do
    if row == 0 do
      (0..side).map(fn column -> 60.0 + (column * 7 % 40).to_float() end)
    else
      List.repeat(15.0, side)
    end
  end
end

fn step(plate :: Plate) -> Plate do
  let last = plate.length() - 1
  for (y, row) in plate.enumerate() do
    for (x, here) in row.enumerate() do
      if x == 0 or y == 0 or x == last or y == last do
        here
      else
        let vertical = plate.get(y - 1).get(x) + plate.get(y + 1).get(x)
        let around = vertical + row.get(x - 1) + row.get(x + 1)
        here + 0.2 * (around - 4.0 * here)
      end
    end
  end
end

fn simulate(plate, 0) = plate
fn simulate(plate, steps) = simulate(step(plate), steps - 1)

fn shade(degrees :: Float) -> String do
  " .:-=+*#%@".at((degrees / 10.0).to_int()).unwrap_or("@")
end

pub fn run(size :: Int) -> String do
  let plate = simulate(cold_plate(size), 25)
  let mean = plate.map(List.sum).sum() / (size * size).to_float()
  let picture = plate.map(fn row -> row.map(shade).join("") end)
  "mean ${mean.format(3)}\n${picture.join("\n")}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
