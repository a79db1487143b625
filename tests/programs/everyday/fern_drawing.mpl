# Grow plants with an L-system, then prune, measure and wrap the resulting string.
let width = 72

let idle_moves = [("+-", ""), ("-+", ""), ("+]", "]"), ("-]", "]"), ("[]", "")]

struct Plant do
  name :: String
  seed :: String
  rules :: Map<String, String>
end

let plants = [
  Plant {
    name: "fern",
    seed: "X",
    rules: %{"X" => "F+[[X]-X]-F[-FX]+X", "F" => "FF"}
  },
  Plant {
    name: "weed",
    seed: "X",
    rules: %{"X" => "F[+X]F[-X]+X", "F" => "FF"}
  },
  Plant {
    name: "bush",
    seed: "Y",
    rules: %{"X" => "X[-FFF][+FFF]FX", "Y" => "YFX[+Y][-Y]"}
  }
]

# Return the first `size` symbols of the first generation that is long enough, and its age.
fn grow(plant :: Plant, text :: String, age :: Int, size :: Int) -> (String, Int) do
  if text.length() >= size do
    (text.slice(0, size), age)
  else
    let grown = text.chars().map(fn symbol -> plant.rules.get_or(symbol, symbol) end).join("")
    grow(plant, grown, age + 1, size)
  end
end

# Repeatedly remove branches and turns that draw nothing.
fn prune(text :: String) -> String do
  let shorter = idle_moves.reduce(text, fn (text, (idle, rest)) -> text.replace(idle, rest) end)
  if shorter == text do
    text
  else
    prune(shorter)
  end
end

fn deepest_branch(text :: String) -> Int do
  let (_, deepest) = text.chars().reduce((0, 0), fn ((depth, deepest), symbol) ->
    case symbol do
      "[" -> (depth + 1, Math.max(deepest, depth + 1))
      "]" -> (depth - 1, deepest)
      _ -> (depth, deepest)
    end
  end)
  deepest
end

fn describe(plant :: Plant, size :: Int) -> String do
  let (grown, age) = grow(plant, plant.seed, 0, size)
  let drawing = prune(grown.replace("X", "").replace("Y", ""))
  let short = Regex.replace_with(~r/F{3,}/, drawing, fn found -> "${found.head().length()}F" end)
  let lines = (0..short.length()).step(width).map(fn start -> short.slice(start, start + width) end)
  let heading = "${plant.name}, age ${age}: ${drawing.count("F")} strokes, ${deepest_branch(drawing)} deep"
  (heading :: lines).join("\n")
end

pub fn run(size :: Int) -> String = plants.map(fn plant -> describe(plant, size) end).join("\n\n")

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
