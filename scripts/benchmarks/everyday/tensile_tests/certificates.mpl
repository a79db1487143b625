# Test certificates.
from Curves import stiffness, toughness

pub fn certificate(rod :: String, curve :: List<Point>) -> List<String> do
  let modulus = stiffness(curve)
  let yielded = curve.find(fn p -> p.stress < modulus * (p.strain - 0.002) end)
  let proof = yielded.map(fn p -> p.stress.format(0) end).unwrap_or("brittle")
  let strength = curve.map(fn p -> p.stress end).max().unwrap()
  [rod, (modulus / 1000.0).format(1), proof, strength.format(0), toughness(curve).format(1)]
end
