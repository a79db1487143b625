# Simulate the orbits of planets under mutual gravity in small time steps.
struct Body do
  id :: Int
  mass :: Float
  x :: Float
  y :: Float
  vx :: Float
  vy :: Float
end

fn planet(id :: Int) -> Body do
  let radius = id.to_float() * 1.5
  Body {
    id: id,
    mass: 0.01 * radius,
    x: radius,
    y: 0.0,
    vx: 0.0,
    vy: Math.sqrt(100.0 / radius)
  }
end

fn pull(body :: Body, bodies :: List<Body>) -> (Float, Float) do
  bodies
    |> List.filter(fn other -> other.id != body.id end)
    |> List.reduce((0.0, 0.0), fn ((ax, ay), other) ->
      let dx = other.x - body.x
      let dy = other.y - body.y
      let squared = dx * dx + dy * dy
      let strength = other.mass / (squared * Math.sqrt(squared))
      (ax + dx * strength, ay + dy * strength)
    end)
end

fn advance(bodies :: List<Body>, dt :: Float) -> List<Body> do
  for body in bodies do
    let (ax, ay) = pull(body, bodies)
    let vx = body.vx + ax * dt
    let vy = body.vy + ay * dt
    %{body | x: body.x + vx * dt, y: body.y + vy * dt, vx: vx, vy: vy}
  end
end

pub fn run(size :: Int) -> String do
  let sun = Body {
    id: 0,
    mass: 100.0,
    x: 0.0,
    y: 0.0,
    vx: 0.0,
    vy: 0.0
  }
  Iter.reduce(0..size, sun :: (1..7).map(planet), fn bodies, _ -> advance(bodies, 0.01) end)
    |> List.drop(1)
    |> List.map(fn body -> "${body.id}: ${body.x.format(4)} ${body.y.format(4)}" end)
    |> String.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
