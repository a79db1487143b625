# Compute stiffness, strength and toughness from a CSV of tensile tests, and write them as CSV.
from Certificates import certificate
from Curves import point, toughness

let readings_per_rod = 30

fn reading_line(n :: Int) -> String do
  let rod = n / readings_per_rod
  let step = n % readings_per_rod
  let diameter = 8 + rod % 3 * 2
  let load = Math.min(step * 52, 280 + rod * 37 % 90 + step * (44 - step) / 4)
  let microns = step * 16 + Int.pow(Math.max(step - 6, 0), 2) * (14 + rod % 9)
  "R${rod},${diameter}.0,${load * diameter * diameter + n % 11}.${n % 10},${microns}"
end

pub fn run(size :: Int) -> String do
  let readings = (0..size * readings_per_rod).map(reading_line)
  let table = ("rod,diameter_mm,force_n,stretch_um" :: readings).join("\n")
  let rods = Csv.rows(table).unwrap().group_by(fn row -> row.get("rod") end)
  let certificates = for {rod, rows} in rods do
    certificate(rod, rows.map(point))
  end
  Csv.encode(["rod", "modulus_gpa", "yield_mpa", "strength_mpa", "toughness"] :: certificates)
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
