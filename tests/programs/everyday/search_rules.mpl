# Parse rules such as "price < 40 and not stock = 0", and evaluate them on catalogue rows.
type Rule do
  Test(field :: String, operator :: String, limit :: Int)
  Not(Rule)
  Both(Rule, Rule)
  Either(Rule, Rule)
end

fn single(tokens :: List<String>) -> (Rule, List<String>) ! String do
  case tokens do
    "not" :: rest ->
      let (rule, rest) = single(rest)?
      Ok((Not(rule), rest))
    "(" :: rest -> case alternatives(rest)? do
      (rule, ")" :: rest) -> Ok((rule, rest))
      _ -> Err("a bracket is open")
    end
    field :: operator :: limit :: rest -> Ok(
      (Test(field, operator, limit.to_int().ok_or("no number")?), rest)
    )
    _ -> Err("the rule ends early")
  end
end

fn conditions(tokens :: List<String>) -> (Rule, List<String>) ! String do
  case single(tokens)? do
    (left, "and" :: rest) ->
      let (right, rest) = conditions(rest)?
      Ok((Both(left, right), rest))
    parsed -> Ok(parsed)
  end
end

fn alternatives(tokens :: List<String>) -> (Rule, List<String>) ! String do
  case conditions(tokens)? do
    (left, "or" :: rest) ->
      let (right, rest) = alternatives(rest)?
      Ok((Either(left, right), rest))
    parsed -> Ok(parsed)
  end
end

fn holds(rule :: Rule, row :: Map<String, Int>) -> Bool do
  case rule do
    Test(field, "<", limit) -> row.get(field) < limit
    Test(field, ">", limit) -> row.get(field) > limit
    Test(field, _, limit) -> row.get(field) == limit
    Not(inner) -> not holds(inner, row)
    Both(left, right) -> holds(left, row) and holds(right, row)
    Either(left, right) -> holds(left, row) or holds(right, row)
  end
end

pub fn run(size :: Int) -> String do
  let rows = for n in 0..40 do
    %{"price" => n * 37 % 100, "stock" => n % 6, "stars" => n * 3 % 5 + 1}
  end
  let counts = for n in 0..size do
    let text = "( price < ${n * 13 % 100} or stars > ${n % 5} ) and not stock = ${n % 6} or price = 74"
    let (rule, _) = alternatives(text.words()).unwrap()
    "${rows.count(fn row -> holds(rule, row) end)}"
  end
  counts.join(" ")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
