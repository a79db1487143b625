# Move a rover among rocks by command, recording its path and the obstacles that it hits.
type Heading do
  North
  East
  South
  West
end

struct Point do
  x :: Int
  y :: Int
end

struct Rover do
  place :: Point
  heading :: Heading
  visited :: Set<Point>
  bumps :: Map<Heading, Int>
end

fn right_of(North) = East
fn right_of(East) = South
fn right_of(South) = West
fn right_of(West) = North

fn ahead(place :: Point, heading :: Heading) -> Point do
  case heading do
    North -> %{place | y: Int.modulo(place.y - 1, 40)}
    East -> %{place | x: Int.modulo(place.x + 1, 40)}
    South -> %{place | y: Int.modulo(place.y + 1, 40)}
    West -> %{place | x: Int.modulo(place.x - 1, 40)}
  end
end

fn obey(rover :: Rover, order :: String, rocks :: Set<Point>) -> Rover do
  case order do
    "R" -> %{rover | heading: right_of(rover.heading)}
    "U" -> %{rover | heading: right_of(right_of(rover.heading))}
    _ ->
      let next = ahead(rover.place, rover.heading)
      if rocks.contains(next) do
        %{rover | bumps: rover.bumps.update(rover.heading, 1, fn n -> n + 1 end)}
      else
        %{rover | place: next, visited: rover.visited.add(next)}
      end
  end
end

pub fn run(size :: Int) -> String do
  let rocks = (1..150).map(fn n ->
    Point {
      x: n * 7 % 40,
      y: n * n / 3 % 40
    }
  end)
    |> Set.from_list
  let letters = "FFFRFFFFUFFRF".chars()
  let orders = (0..size).map(fn n -> letters.get((n * n / 17 + n) % 13) end)
  let start = Rover {
    place: Point {
      x: 0,
      y: 0
    },
    heading: East,
    visited: Set.new(),
    bumps: %{}
  }
  let rover = orders.reduce(start, fn rover, order -> obey(rover, order, rocks) end)
  let bumps = [North, East, South, West].map(fn heading -> "${rover.bumps.get_or(heading, 0)}" end)
  "at ${rover.place.x},${rover.place.y} after ${rover.visited.size()} places; bumps ${bumps.join("/")}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
