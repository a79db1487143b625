# Balanced mobiles.
import Designs

pub type Mobile do
  Weight(grams :: Int)
  Beam(grams :: Int, left_arm :: Int, right_arm :: Int, left :: Mobile, right :: Mobile)
end

pub fn weight(Weight(grams)) = grams
fn weight(Beam(grams, _, _, _, _)) = grams

# A rod weighs one gram per 50 mm, and its weight acts at its midpoint.
pub fn balance(design :: Design) -> Mobile do
  case design do
    Ornament(grams) -> Weight(grams)
    Rod(length, first, second) ->
      let left = balance(first)
      let right = balance(second)
      let own = length / 50
      let total = weight(left) + weight(right) + own
      let arm = length * (2 * weight(right) + own) / (2 * total)
      Beam(total, arm, length - arm, left, right)
  end
end
