# The space that a mobile needs.
import Mobiles

let ornament_radius = 20

let string_length = 60

pub fn radius(Weight(_)) = ornament_radius
fn radius(Beam(_, left_arm, right_arm, left, right)) = Math.max(
  left_arm + radius(left),
  right_arm + radius(right)
)

pub fn drop(Weight(_)) = string_length + 2 * ornament_radius
fn drop(Beam(_, _, _, left, right)) = string_length + Math.max(drop(left), drop(right))

# Return the paths to the rods whose two sides can collide as they turn.
pub fn clashes(mobile :: Mobile, path :: String) -> List<String> do
  case mobile do
    Weight(_) -> []
    Beam(_, left_arm, right_arm, left, right) ->
      let below = clashes(left, path <> "L") ++ clashes(right, path <> "R")
      if radius(left) + radius(right) > left_arm + right_arm do
        path :: below
      else
        below
      end
  end
end
