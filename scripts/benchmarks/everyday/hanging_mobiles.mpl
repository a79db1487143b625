# Compute the balance point of each rod in a hanging mobile, and the space that it needs.
type Design do
  Ornament(grams :: Int)
  Rod(length :: Int, left :: Design, right :: Design)
end

type Mobile do
  Weight(grams :: Int)
  Beam(grams :: Int, left_arm :: Int, right_arm :: Int, left :: Mobile, right :: Mobile)
end

let ornament_radius = 20

let string_length = 60

fn design(seed :: Int, depth :: Int) -> Design do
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

fn weight(Weight(grams)) = grams
fn weight(Beam(grams, _, _, _, _)) = grams

# A rod weighs one gram per 50 mm, and its weight acts at its midpoint.
fn balance(design :: Design) -> Mobile do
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

fn radius(Weight(_)) = ornament_radius
fn radius(Beam(_, left_arm, right_arm, left, right)) = Math.max(
  left_arm + radius(left),
  right_arm + radius(right)
)

fn drop(Weight(_)) = string_length + 2 * ornament_radius
fn drop(Beam(_, _, _, left, right)) = string_length + Math.max(drop(left), drop(right))

# Return the paths to the rods whose two sides can collide as they turn.
fn clashes(mobile :: Mobile, path :: String) -> List<String> do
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

pub fn run(size :: Int) -> String do
  let lines = for n in 0..size do
    let mobile = balance(design(n * 37 + 1, 6))
    let knocks = clashes(mobile, "/")
    let room = "${2 * radius(mobile)} by ${drop(mobile)} mm"
    "mobile ${n}: ${weight(mobile)} g, ${room}, ${knocks.length()} clashes ${knocks.take(3).join(" ")}"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
