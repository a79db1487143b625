# Interpret G-code for a milling machine, and report each tool's cut length and the total time.
let rapid_feed = 5000.0

struct Machine do
  position :: (Float, Float, Float)
  relative :: Bool
  feed :: Float
  tool :: Int
  minutes :: Float
  cuts :: Map<Int, Float>
end

fn pocket(n :: Int) -> String do
  let side = "${5 + n * 7 % 30}.5"
  """
  T${1 + n / 4 % 5} ; pocket ${n}
  G90
  G0 X${n * 37 % 400} Y${n * n % 300} Z5
  G1 Z-${1 + n % 3}.25 F120
  G91 ; around the edge
  G1 X${side} F${400 + n % 4 * 100}
  G1 Y${side}
  G1 X-${side} Y-${side}
  G4 P${n % 3}
  G0 Z10
  """
end

fn target(machine :: Machine, values :: Map<String, Float>) -> (Float, Float, Float) do
  let (x, y, z) = machine.position
  if machine.relative do
    (x + values.get_or("X", 0.0), y + values.get_or("Y", 0.0), z + values.get_or("Z", 0.0))
  else
    (values.get_or("X", x), values.get_or("Y", y), values.get_or("Z", z))
  end
end

fn distance((x, y, z), (u, v, w)) -> Float = Math.sqrt(
  (x - u) * (x - u) + (y - v) * (y - v) + (z - w) * (z - w)
)

fn execute(machine :: Machine, words :: List<String>) -> Machine do
  let values = Map.from_list(
    words
      .tail()
      .map(fn word -> (word.slice(0, 1), word.slice(1, word.length()).to_float().unwrap()) end)
  )
  case words.head() do
    "G0" ->
      let goal = target(machine, values)
      %{machine |
        position: goal,
        minutes: machine.minutes + distance(machine.position, goal) / rapid_feed
      }
    "G1" ->
      let goal = target(machine, values)
      let length = distance(machine.position, goal)
      let feed = values.get_or("F", machine.feed)
      let cuts = machine.cuts.update(machine.tool, length, fn sum -> sum + length end)
      %{machine | position: goal, feed: feed, minutes: machine.minutes + length / feed, cuts: cuts}
    "G4" -> %{machine | minutes: machine.minutes + values.get("P") / 60.0}
    "G90" -> %{machine | relative: false}
    "G91" -> %{machine | relative: true}
    code when code.starts_with("T") -> %{machine | tool: code.remove_prefix("T").to_int().unwrap()}
    code -> panic("unknown code ${code}")
  end
end

pub fn run(size :: Int) -> String do
  let program = (0..size).map(pocket).join("\n")
  let start = Machine {
    position: (0.0, 0.0, 0.0),
    relative: false,
    feed: 100.0,
    tool: 0,
    minutes: 0.0,
    cuts: %{}
  }
  let machine = program.lines()
    |> List.map(fn line -> line.split(";").head().words() end)
    |> List.filter(fn words -> not words.is_empty() end)
    |> List.reduce(start, execute)
  let lines = for {tool, length} in machine.cuts do
    "tool ${tool} cuts ${length.format(1)} mm"
  end
  lines.append("${machine.minutes.format(2)} minutes").join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
