# Interpret a line-numbered BASIC program that sums digits.
type Operand do
  Literal(Int)
  Variable(String)
end

type Statement do
  Assign(String, Operand, String, Operand)
  JumpIfLess(Operand, Operand, Int)
  Print(Operand)
end

fn source(size :: Int) -> String do
  """
  10 LET N = N + 1
  20 LET R = N * N
  30 LET S = 0 + 0
  40 LET D = R % 10
  50 LET S = S + D
  60 LET R = R / 10
  70 IF 0 < R THEN 40
  80 PRINT S
  90 IF N < ${size} THEN 10
  """
end

fn operand(word :: String) -> Operand = word.to_int().map(Literal).unwrap_or(Variable(word))

fn statement(words :: List<String>, places :: Map<String, Int>) -> Statement do
  case words do
    [_, "LET", name, "=", a, operator, b] -> Assign(name, operand(a), operator, operand(b))
    [_, "IF", a, "<", b, "THEN", label] -> JumpIfLess(operand(a), operand(b), places.get(label))
    [_, "PRINT", a] -> Print(operand(a))
    _ -> panic("cannot read ${words.join(" ")}")
  end
end

fn value(Literal(n), _) = n
fn value(Variable(name), variables) = Map.get_or(variables, name, 0)

fn apply("+", a, b) = a + b
fn apply("*", a, b) = a * b
fn apply("/", a, b) = a / b
fn apply("%", a, b) = a % b
fn apply(operator, _, _) = panic("no operator ${operator}")

fn execute(
  program :: List<Statement>,
  place :: Int,
  variables :: Map<String, Int>,
  output :: List<String>
) -> List<String> do
  case program.at(place) do
    None -> output
    Some(Assign(name, a, operator, b)) ->
      let result = apply(operator, value(a, variables), value(b, variables))
      execute(program, place + 1, variables.put(name, result), output)
    Some(JumpIfLess(a, b, target)) ->
      let next = if value(a, variables) < value(b, variables) do
        target
      else
        place + 1
      end
      execute(program, next, variables, output)
    Some(Print(a)) -> execute(
      program,
      place + 1,
      variables,
      output.append("${value(a, variables)}")
    )
  end
end

pub fn run(size :: Int) -> String do
  let lines = source(size).lines().map(String.words)
  let places = lines.enumerate().map(fn ((place, words)) -> (words.head(), place) end)
    |> Map.from_list
  let program = lines.map(fn words -> statement(words, places) end)
  execute(program, 0, %{}, []).join(" ")
end

fn main() do
  println(run(Env.args().head().to_int().unwrap()))
end
