# Rotate, overlay and measure black-and-white images that are stored as quadtrees.
type Picture do
  Plain(black :: Bool)
  Split(Picture, Picture, Picture, Picture)
end

fn combine(Plain(a), Plain(b), Plain(c), Plain(d)) when a == b and b == c and c == d = Plain(a)
fn combine(a, b, c, d) = Split(a, b, c, d)

fn build(is_black :: Fun(Int, Int) -> Bool, x :: Int, y :: Int, side :: Int) -> Picture do
  if side == 1 do
    return Plain(is_black(x, y))
  end
  let half = side / 2
  combine(
    build(is_black, x, y, half),
    build(is_black, x + half, y, half),
    build(is_black, x + half, y + half, half),
    build(is_black, x, y + half, half)
  )
end

fn disc(n :: Int) -> Picture do
  let (cx, cy, radius) = (6 + n * 7 % 20, 5 + n * 11 % 22, 4 + n % 7)
  build(fn x, y -> (x - cx) * (x - cx) + (y - cy) * (y - cy) <= radius * radius end, 0, 0, 32)
end

fn turn(Split(a, b, c, d)) = Split(turn(d), turn(a), turn(b), turn(c))
fn turn(plain) = plain

fn overlay(first :: Picture, second :: Picture) -> Picture do
  case (first, second) do
    (Plain(true), _) | (_, Plain(false)) -> first
    (Plain(false), _) | (_, Plain(true)) -> second
    (Split(a, b, c, d), Split(e, f, g, h)) -> combine(
      overlay(a, e),
      overlay(b, f),
      overlay(c, g),
      overlay(d, h)
    )
  end
end

fn area(Plain(true), side) = side * side
fn area(Plain(false), _) = 0
fn area(Split(a, b, c, d), side) = [a, b, c, d].map(fn part -> area(part, side / 2) end).sum()

fn encode(Plain(true)) = "1"
fn encode(Plain(false)) = "0"
fn encode(Split(a, b, c, d)) = "(${encode(a)}${encode(b)}${encode(c)}${encode(d)})"

pub fn run(size :: Int) -> String do
  let lines = for n in 0..size do
    let picture = disc(n)
    let pair = overlay(picture, turn(picture))
    let flower = overlay(pair, turn(turn(pair)))
    "${area(picture, 32)} -> ${area(flower, 32)}: ${encode(flower)}"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
