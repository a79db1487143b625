# Stress and strain curves.
let gauge_mm = 50.0

pub struct Point do
  strain :: Float
  stress :: Float
end

pub fn point(row :: Map<String, String>) -> Point do
  let diameter = row.get("diameter_mm").to_float().unwrap()
  let area = Math.pi * diameter * diameter / 4.0
  Point {
    strain: row.get("stretch_um").to_float().unwrap() / 1000.0 / gauge_mm,
    stress: row.get("force_n").to_float().unwrap() / area
  }
end

# The slope of the line through the origin that fits the elastic readings best.
pub fn stiffness(curve :: List<Point>) -> Float do
  let elastic = curve.filter(fn p -> p.strain < 0.0017 end)
  elastic.map(fn p -> p.strain * p.stress end).sum()
    / elastic.map(fn p -> p.strain * p.strain end).sum()
end

pub fn toughness(curve :: List<Point>) -> Float do
  let strips = for (a, b) in curve.zip(curve.tail()) do
    (b.strain - a.strain) * (a.stress + b.stress) / 2.0
  end
  strips.sum()
end
