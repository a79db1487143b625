# Compute stiffness, strength and toughness from a CSV of tensile tests, and write them as CSV.
let readings_per_rod = 30

let gauge_mm = 50.0

struct Point do
  strain :: Float
  stress :: Float
end

fn reading_line(n :: Int) -> String do
  let rod = n / readings_per_rod
  let step = n % readings_per_rod
  let diameter = 8 + rod % 3 * 2
  let load = Math.min(step * 52, 280 + rod * 37 % 90 + step * (44 - step) / 4)
  let microns = step * 16 + Int.pow(Math.max(step - 6, 0), 2) * (14 + rod % 9)
  "R${rod},${diameter}.0,${load * diameter * diameter + n % 11}.${n % 10},${microns}"
end

fn point(row :: Map<String, String>) -> Point do
  let diameter = row.get("diameter_mm").to_float().unwrap()
  let area = Math.pi * diameter * diameter / 4.0
  Point {
    strain: row.get("stretch_um").to_float().unwrap() / 1000.0 / gauge_mm,
    stress: row.get("force_n").to_float().unwrap() / area
  }
end

# The slope of the line through the origin that fits the elastic readings best.
fn stiffness(curve :: List<Point>) -> Float do
  let elastic = curve.filter(fn p -> p.strain < 0.0017 end)
  elastic.map(fn p -> p.strain * p.stress end).sum()
    / elastic.map(fn p -> p.strain * p.strain end).sum()
end

fn toughness(curve :: List<Point>) -> Float do
  let strips = for (a, b) in curve.zip(curve.tail()) do
    (b.strain - a.strain) * (a.stress + b.stress) / 2.0
  end
  strips.sum()
end

fn certificate(rod :: String, curve :: List<Point>) -> List<String> do
  let modulus = stiffness(curve)
  let yielded = curve.find(fn p -> p.stress < modulus * (p.strain - 0.002) end)
  let proof = yielded.map(fn p -> p.stress.format(0) end).unwrap_or("brittle")
  let strength = curve.map(fn p -> p.stress end).max().unwrap()
  [rod, (modulus / 1000.0).format(1), proof, strength.format(0), toughness(curve).format(1)]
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
