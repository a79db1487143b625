# Parse YAML-style indented settings, and write them as environment variables.
type Value do
  Text(String)
  Items(List<String>)
  Section(List<(String, Value)>)
end

struct Line do
  indent :: Int
  key :: String
  rest :: String
end

fn service_text(n :: Int) -> String do
  """
  app-${n}:
    image: shop/app:${n % 7}.${n % 12}  # pinned
    ports: [${8000 + n}, ${9000 + n * 3 % 500}]

    limits:
      memory: ${128 * (1 + n % 8)}M
      retry:
        times: ${n % 5}
        pauses: [1, ${2 + n % 3}, 10]
    # who is called at night
    owner: team-${n % 9}
  """
end

fn read_line(raw :: String) -> Line? do
  let text = raw.split("#").head().trim_end()
  let (key, rest) = text.trim_start().split_once(":")?
  Some(Line {
    indent: text.length() - text.trim_start().length(),
    key: key,
    rest: rest.trim()
  })
end

fn scalar(text :: String) -> Value do
  if text.starts_with("[") do
    Items(text.slice(1, text.length() - 1).split(",").map(String.trim))
  else
    Text(text)
  end
end

fn section(lines :: List<Line>, outer :: Int, entries :: List<(String, Value)>) -> (Value, List<Line>) do
  case lines do
    line :: rest when line.indent > outer ->
      let (value, rest) = if line.rest == "" do
        section(rest, line.indent, [])
      else
        (scalar(line.rest), rest)
      end
      section(rest, outer, entries.append((line.key, value)))
    _ -> (Section(entries), lines)
  end
end

fn variables(name :: String, value :: Value) -> List<String> do
  case value do
    Text(text) -> ["${name}=${text}"]
    Items(items) -> ["${name}=${items.join(";")}"]
    Section(entries) -> entries.flat_map(fn ((key, inner)) ->
      variables("${name}_${key.to_upper().replace("-", "_")}", inner)
    end)
  end
end

pub fn run(size :: Int) -> String do
  let text = (0..size).map(service_text).join("\n")
  let (settings, _) = section(text.lines().filter_map(read_line), -1, [])
  variables("SHOP", settings).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
