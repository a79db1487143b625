# Parse chemical formulas with nested brackets, and compute their molar masses.
type Atoms = Map<String, Int>

fn formula(n :: Int) -> String do
  let metal = ["Na", "Ca", "Fe2", "K4", "Mg", "Xy"].get(n % 6)
  let ion = ["OH", "SO4", "NO3", "Fe(CN)6", "CH3(CH2)${n % 17 + 2}COO"].get(n % 5)
  let close = if n % 23 == 22 do
    ""
  else
    ")"
  end
  "${metal}(${ion}${close}${n % 3 + 2}(H2O)${n % 7 + 2}"
end

fn multiplier(tokens :: List<String>) -> (Int, List<String>) do
  case tokens do
    token :: rest when token.is_digit() -> (token.to_int().unwrap(), rest)
    _ -> (1, tokens)
  end
end

fn group(tokens :: List<String>, atoms :: Atoms) -> (Atoms, List<String>) ! String do
  case tokens do
    [] | (")" :: _) -> Ok((atoms, tokens))
    "(" :: rest -> case group(rest, %{})? do
      (inner, ")" :: rest) ->
        let (times, rest) = multiplier(rest)
        group(rest, atoms.merge_with(inner.map_values(fn n -> n * times end), fn a, b -> a + b end))
      _ -> Err("a bracket is not closed")
    end
    symbol :: rest ->
      let (times, rest) = multiplier(rest)
      group(rest, atoms.update(symbol, times, fn n -> n + times end))
  end
end

fn describe(text :: String, weights :: Map<String, Float>) -> String ! String do
  let (atoms, rest) = group(Regex.find_all(~r/[A-Z][a-z]?|\d+|[()]/, text), %{})?
  if not rest.is_empty() do
    return Err("a bracket is not opened")
  end
  let counts = atoms.to_list().sort()
  let masses = for (symbol, count) in counts do
    weights.find(symbol).ok_or("no element ${symbol}")? * count.to_float()
  end
  let flat = counts.map(fn ((symbol, count)) -> "${symbol}${count}" end).join("")
  Ok("${flat}, ${masses.sum().format(3)} g/mol")
end

pub fn run(size :: Int) -> String do
  let weights = %{
    "H" => 1.008,
    "C" => 12.011,
    "N" => 14.007,
    "O" => 15.999,
    "Na" => 22.99,
    "Mg" => 24.305,
    "S" => 32.06,
    "K" => 39.098,
    "Ca" => 40.078,
    "Fe" => 55.845
  }
  let lines = for n in 0..size do
    let text = formula(n)
    case describe(text, weights) do
      Ok(description) -> "${text} = ${description}"
      Err(reason) -> "${text}: ${reason}"
    end
  end
  lines.join("\n")
end

fn main() do
  println(run(Env.args().head().to_int().unwrap()))
end
