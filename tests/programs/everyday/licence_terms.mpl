# Parse licence expressions like "MIT OR (GPL AND Zlib)" and pick the most permissive option.
let burdens = %{
  "MIT" => 1,
  "Zlib" => 1,
  "BSD" => 2,
  "Apache" => 3,
  "MPL" => 8,
  "GPL" => 40,
  "AGPL" => 90
}

let names = burdens.keys()

type Terms do
  Licence(String)
  Both(Terms, Terms)
  Either(Terms, Terms)
end

type Parsed = Result<(Terms, List<String>), String>

fn expression(n, 0) when n % 53 == 0 = "Custom"
fn expression(n, 0) = names.get(n % 7)
fn expression(n, depth) do
  let left = expression(n * 3 + 1, depth - 1)
  let right = expression(n / 2 + 5, n % depth)
  case n % 3 do
    0 -> "${left} AND ${right}"
    1 -> "(${left} OR ${right})"
    _ -> "${left} OR ${right}"
  end
end

fn single(tokens :: List<String>) -> Parsed do
  case tokens do
    [] -> Err("ends too soon")
    "(" :: rest -> case either(rest)? do
      (terms, ")" :: later) -> Ok((terms, later))
      _ -> Err("bracket left open")
    end
    name :: rest when burdens.has_key(name) -> Ok((Licence(name), rest))
    name :: _ -> Err("unknown licence ${name}")
  end
end

fn both(tokens :: List<String>) -> Parsed do
  case single(tokens)? do
    (left, "AND" :: rest) ->
      let (right, later) = both(rest)?
      Ok((Both(left, right), later))
    parsed -> Ok(parsed)
  end
end

fn either(tokens :: List<String>) -> Parsed do
  case both(tokens)? do
    (left, "OR" :: rest) ->
      let (right, later) = either(rest)?
      Ok((Either(left, right), later))
    parsed -> Ok(parsed)
  end
end

fn parse(text :: String) -> Terms ! String do
  case either(text.replace("(", "( ").replace(")", " )").words())? do
    (terms, []) -> Ok(terms)
    (_, token :: _) -> Err("unexpected ${token}")
  end
end

fn burden(licences :: Set<String>) -> Int = licences
  .to_list()
  .map(fn name -> burdens.get(name) end)
  .sum()

fn mildest(terms :: Terms) -> Set<String> do
  case terms do
    Licence(name) -> Set.from_list([name])
    Both(left, right) -> mildest(left).union(mildest(right))
    Either(left, right) -> [mildest(left), mildest(right)].min_by(burden).unwrap()
  end
end

fn verdict(text :: String) -> String do
  case parse(text) do
    Ok(terms) -> mildest(terms).to_list().sort().join(" + ")
    Err(reason) -> reason
  end
end

pub fn run(size :: Int) -> String do
  let verdicts = (0..size).map(fn n -> verdict(expression(n, n % 5)) end)
  let lines = for {text, count} in verdicts.frequencies() do
    "${text}: ${count} packages"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
