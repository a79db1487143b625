# Parse arithmetic expressions by recursive descent and evaluate them.
type Expr do
  Number(Int)
  Negative(Expr)
  Binary(String, Expr, Expr)
end

fn tokens(text :: String) -> List<String> do
  text.replace("(", "( ").replace(")", " )").words()
end

fn sum(tokens :: List<String>) -> (Expr, List<String>) do
  let (first, rest) = product(tokens)
  more_of_sum(first, rest)
end

fn more_of_sum(left, tokens) do
  case tokens do
    operator :: rest when operator == "+" or operator == "-" ->
      let (right, rest) = product(rest)
      more_of_sum(Binary(operator, left, right), rest)
    _ -> (left, tokens)
  end
end

fn product(tokens) do
  let (first, rest) = factor(tokens)
  more_of_product(first, rest)
end

fn more_of_product(left, tokens) do
  case tokens do
    operator :: rest when operator == "*" or operator == "/" ->
      let (right, rest) = factor(rest)
      more_of_product(Binary(operator, left, right), rest)
    _ -> (left, tokens)
  end
end

fn factor(tokens) do
  case tokens do
    "-" :: rest ->
      let (inner, rest) = factor(rest)
      (Negative(inner), rest)
    "(" :: rest ->
      let (inner, rest) = sum(rest)
      (inner, rest.tail())
    number :: rest -> (Number(number.to_int().expect("'${number}' is no number")), rest)
    [] -> panic("something is missing")
  end
end

fn value(Number(n)) = n
fn value(Negative(inner)) = -value(inner)
fn value(Binary("+", left, right)) = value(left) + value(right)
fn value(Binary("-", left, right)) = value(left) - value(right)
fn value(Binary("*", left, right)) = value(left) * value(right)
fn value(Binary(_, left, right)) = value(left) / value(right)

fn evaluate(text :: String) -> Int do
  let (expr, _) = text
    |> tokens
    |> sum
  value(expr)
end

pub fn run(size :: Int) -> Int do
  let texts = for n in 0..size do
    "(${n} + 3) * ${n % 7 + 1} - (8 - -${n % 5}) / 2 * (1 + 2 * 3)"
  end
  texts.map(evaluate).sum()
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
