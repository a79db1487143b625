# Parse and run a Turing machine that converts a unary number to binary.
struct Rule do
  write :: String
  shift :: Int
  next :: String
end

type Rules = Map<(String, String), Rule>

type Tape = Map<Int, String>

fn source() -> String do
  """
  seek 0 -> 0 R seek
  seek 1 -> 1 R seek
  seek x -> x R seek
  seek | -> x L back
  seek _ -> _ L clean
  back x -> x L back
  back 1 -> 0 L back
  back 0 -> 1 R seek
  back _ -> 1 R seek
  clean x -> _ L clean
  """
end

fn parse(line :: String) -> ((String, String), Rule) ! String do
  case line.words() do
    [state, read, "->", write, direction, next] ->
      let shift = %{"L" => -1, "R" => 1}.find(direction).ok_or("no direction: ${direction}")?
      Ok(((state, read), Rule {
        write: write,
        shift: shift,
        next: next
      }))
    _ -> Err("no rule: ${line}")
  end
end

fn execute(rules :: Rules, tape :: Tape, state :: String, head :: Int, steps :: Int) do
  case rules.find((state, tape.get_or(head, "_"))) do
    Some(rule) -> execute(
      rules,
      tape.put(head, rule.write),
      rule.next,
      head + rule.shift,
      steps + 1
    )
    None -> (tape, steps)
  end
end

pub fn run(size :: Int) -> String do
  let rules = source().lines().map(parse)
    |> Result.all
    |> Result.unwrap
    |> Map.from_list
  let strokes = Map.from_list(List.repeat("|", size).enumerate())
  let (tape, steps) = execute(rules, strokes, "seek", 0, 0)
  let written = for (_, symbol) in tape.to_list().sort() when symbol != "_" do
    symbol
  end
  "${written.join("")} after ${steps} steps"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
