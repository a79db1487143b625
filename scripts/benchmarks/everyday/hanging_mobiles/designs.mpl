# Designs of mobiles.
pub type Design do
  Ornament(grams :: Int)
  Rod(length :: Int, left :: Design, right :: Design)
end

pub fn design(seed :: Int, depth :: Int) -> Design do
  if depth == 0 or (depth < 5 and seed % 5 == 0) do
    Ornament(5 + seed % 40)
  else
    let length = 30 + depth * depth * 25 + seed % 30
    Rod(
      length,
      design((seed * 31 + 7) % 1009, depth - 1),
      design((seed * 17 + 3) % 1013, depth - 1)
    )
  end
end
