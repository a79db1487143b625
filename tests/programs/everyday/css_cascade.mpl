# Parse a style sheet and compute each element's style by specificity and rule order.
let tags = ["p", "a", "li", "div", "h1"]

let properties = ["margin", "padding", "width", "top", "font-size", "gap"]

struct Rule do
  parts :: List<String>
  weight :: (Int, Int, Int)
  settings :: Map<String, String>
end

fn rule_text(n :: Int) -> String do
  let first = "${tags.get(n % 5)}.c${n * 7 % 9}"
  let second = [".c${n % 9}.c${n / 2 % 9}", "#e${n * 3}", tags.get(n / 3 % 5)].get(n % 3)
  "${first}, ${second} {\n  ${properties.get(n % 6)}: ${n}px;\n  ${properties.get(n / 4 % 6)} : ${n % 5}em;\n}\n"
end

fn parts_of(selector :: String) -> List<String> = Regex.find_all(~r/[#.]?[a-z0-9]+/, selector)

fn specificity(parts :: List<String>) -> (Int, Int, Int) do
  let ids = parts.count(fn part -> part.starts_with("#") end)
  let classes = parts.count(fn part -> part.starts_with(".") end)
  (ids, classes, parts.length() - ids - classes)
end

fn parse_block((selectors, body) :: (String, String)) -> List<Rule> do
  let settings = body.split(";")
    |> List.filter_map(fn setting -> setting.split_once(":") end)
    |> List.map(fn ((name, value)) -> (name.trim(), value.trim()) end)
    |> Map.from_list
  for selector in selectors.split(",") do
    let parts = parts_of(selector)
    Rule {
      parts: parts,
      weight: specificity(parts),
      settings: settings
    }
  end
end

fn style(element :: String, rules :: List<Rule>) -> String do
  let has = Set.from_list(parts_of(element))
  rules
    |> List.filter(fn rule -> rule.parts.all(fn part -> has.contains(part) end) end)
    |> List.sort_by(fn rule -> rule.weight end)
    |> List.reduce(%{}, fn (settings, rule) -> settings.merge(rule.settings) end)
    |> Map.to_list
    |> List.sort
    |> List.map(fn ((name, value)) -> "${name}: ${value}" end)
    |> String.join("; ")
end

pub fn run(size :: Int) -> String do
  let sheet = (0..size).map(rule_text).join("\n")
  let rules = sheet
    .split("}")
    .filter_map(fn block -> block.split_once("{") end)
    .flat_map(parse_block)
  let lines = for n in 0..size do
    let element = "${tags.get(n * 3 % 5)}#e${n}.c${n % 9}.c${n * n / 2 % 9}"
    "${element} { ${style(element, rules)} }"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
