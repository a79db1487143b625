# Parse and run a turtle graphics program with nested loops.
type Order do
  Forward(Float)
  Turn(Int)
  Pen(Bool)
  Repeat(Int, List<Order>)
end

struct Turtle do
  x :: Float
  y :: Float
  heading :: Int
  down :: Bool
  marks :: List<(Float, Float)>
end

fn parse(words :: List<String>, orders :: List<Order>) -> (List<Order>, List<String>) do
  case words do
    [] -> (orders, [])
    "]" :: rest -> (orders, rest)
    "forward" :: length :: rest -> parse(rest, orders.append(Forward(length.to_float().unwrap())))
    "turn" :: angle :: rest -> parse(rest, orders.append(Turn(angle.to_int().unwrap())))
    "pen" :: position :: rest -> parse(rest, orders.append(Pen(position == "down")))
    "repeat" :: times :: "[" :: rest ->
      let (body, behind) = parse(rest, [])
      parse(behind, orders.append(Repeat(times.to_int().unwrap(), body)))
    word :: _ -> panic("unknown word ${word}")
  end
end

fn obey(turtle :: Turtle, order :: Order) -> Turtle do
  case order do
    Forward(length) ->
      let angle = turtle.heading.to_float() * Math.pi / 180.0
      let x = turtle.x + length * Math.cos(angle)
      let y = turtle.y + length * Math.sin(angle)
      if turtle.down do
        %{turtle | x: x, y: y, marks: turtle.marks.append((x, y))}
      else
        %{turtle | x: x, y: y}
      end
    Turn(angle) -> %{turtle | heading: (turtle.heading + angle) % 360}
    Pen(down) -> %{turtle | down: down}
    Repeat(times, body) -> (0..times)
      .to_list()
      .reduce(turtle, fn moved, _ -> body.reduce(moved, obey) end)
  end
end

fn extent(values :: List<Float>) -> String = (values.max().unwrap() - values.min().unwrap()).format(
  2
)

pub fn run(size :: Int) -> String do
  let figures = for n in 0..size do
    let petal = "repeat ${3 + n % 4} [ forward ${5 + n % 9} turn ${40 + n * 7 % 90} ]"
    "pen down repeat 6 [ ${petal} turn 60 ] pen up forward ${20 + n % 13}"
  end
  let (orders, _) = parse(figures.join("\n").words(), [])
  let turtle = orders.reduce(
    Turtle {
      x: 0.0,
      y: 0.0,
      heading: 0,
      down: false,
      marks: []
    },
    obey
  )
  let (xs, ys) = turtle.marks.unzip()
  "${xs.length()} marks within ${extent(xs)} by ${extent(ys)}, heading ${turtle.heading}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
