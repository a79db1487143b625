# Parse GraphQL-style queries, and estimate their cost by the number of values returned.
let names = ["author", "posts", "comments", "tags", "friends", "albums", "likes"]

struct Field do
  name :: String
  arguments :: Map<String, Int>
  children :: List<Field>
end

fn selection_text(n :: Int, depth :: Int) -> String do
  let fields = for k in n..n + 1 + n % 3 do
    let name = names.get(k % 7)
    case (depth, k % 4) do
      (0, _) | (_, 0) -> name
      (_, 1) -> "${name} ${selection_text(k * 3 + 1, depth - 1)}"
      _ -> "${name}(first: ${2 + k % 19}, skip: ${k % 5}) ${selection_text(k * 5 + 2, depth - 1)}"
    end
  end
  "{ id ${fields.join(" ")} }"
end

fn query_text(n :: Int) -> String do
  let text = selection_text(n, 3)
  case n % 13 do
    5 -> text.remove_suffix("}")
    9 -> text.replace("skip:", "skip")
    _ -> text
  end
end

fn arguments(tokens :: List<String>, found :: Map<String, Int>) -> (Map<String, Int>, List<String>) ! String do
  case tokens do
    ")" :: rest -> Ok((found, rest))
    name :: ":" :: value :: rest when value.is_digit() -> arguments(
      rest,
      found.put(name, value.to_int().unwrap())
    )
    _ -> Err("an argument needs a name, a colon and a number")
  end
end

fn field(name :: String, tokens :: List<String>) -> (Field, List<String>) ! String do
  let (given, tokens) = case tokens do
    "(" :: rest -> arguments(rest, %{})?
    _ -> (%{}, tokens)
  end
  let (children, tokens) = case tokens do
    "{" :: rest -> selection(rest, [])?
    _ -> ([], tokens)
  end
  Ok((
    Field {
      name: name,
      arguments: given,
      children: children
    },
    tokens
  ))
end

fn selection(tokens :: List<String>, fields :: List<Field>) -> (List<Field>, List<String>) ! String do
  case tokens do
    [] -> Err("a brace is not closed")
    "}" :: rest -> Ok((fields, rest))
    name :: rest when name.is_alpha() ->
      let (parsed, rest) = field(name, rest)?
      selection(rest, fields.append(parsed))
    other :: _ -> Err("unexpected ${other}")
  end
end

fn cost(field :: Field) -> Int =
  field.arguments.get_or("first", 1) * (1 + field.children.map(cost).sum())

fn verdict(text :: String) -> String do
  case field("query", Regex.find_all(~r/\w+|[{}():]/, text)) do
    Ok((query, [])) ->
      let dearest = query.children.max_by(cost).unwrap()
      "costs ${cost(query)}, most of it for ${dearest.name}"
    Ok(_) -> "refused: text behind the query"
    Err(reason) -> "refused: ${reason}"
  end
end

pub fn run(size :: Int) -> String = (0..size)
  .map(fn n -> "${n}: ${verdict(query_text(n))}" end)
  .join("\n")

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
