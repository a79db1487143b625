# Number a contract's clauses, fill in references and parties, and add a table of contents.
let topics = ["Payment", "Delivery", "Liability", "Notices", "Warranty", "Termination", "Audit"]

let sentences = [
  "The SUPPLIER shall perform its duties with reasonable care and without undue delay.",
  "Nothing in this clause limits the rights of the CUSTOMER under the applicable law.",
  "Any change must be agreed in writing and signed on behalf of both parties.",
  "Costs that arise from it are borne by the SUPPLIER, unless the CUSTOMER caused them.",
  "This duty continues for two years after the agreement has ended."
]

struct Outline do
  counters :: List<Int>
  numbers :: Map<String, String>
  contents :: List<String>
  lines :: List<String>
end

fn clause(n :: Int, size :: Int) -> String do
  let depth = [1, 2, 2, 3, 3, 2, 3].get(n % 7)
  let body = (n..n + 2 + n % 3).map(fn k -> sentences.get(k * 3 % 5) end).join(" ")
  "${"=".repeat(depth)} c${n} ${topics.get(n / 3 % 7)}\n${body}\nThis is subject to [[c${n * 31 % (size + 5)}]].\n"
end

fn advance(counters :: List<Int>, depth :: Int) -> List<Int> do
  counters.take(depth - 1).append(counters.at(depth - 1).unwrap_or(0) + 1)
end

fn add_line(outline :: Outline, line :: String) -> Outline do
  if not line.starts_with("=") do
    return %{outline | lines: outline.lines.append(line)}
  end
  let [marks, key, title] = line.words()
  let counters = advance(outline.counters, marks.length())
  let number = counters.map(Int.to_string).join(".")
  Outline {
    counters: counters,
    numbers: outline.numbers.put(key, number),
    contents: outline.contents.append("${"  ".repeat(marks.length() - 1)}${number} ${title}"),
    lines: outline.lines.append("${number} ${title.to_upper()}")
  }
end

fn reference(numbers :: Map<String, String>, key :: String) -> String do
  case numbers.find(key) do
    Some(number) -> "clause ${number}"
    None -> "[MISSING ${key}]"
  end
end

pub fn run(size :: Int) -> String do
  let draft = (0..size).map(fn n -> clause(n, size) end).join("\n")
  let empty = Outline {
    counters: [],
    numbers: %{},
    contents: [],
    lines: []
  }
  let outline = draft.lines().reduce(empty, add_line)
  let linked = Regex.replace_with(~r/\[\[(\w+)\]\]/, outline.lines.join("\n"), fn found ->
    reference(outline.numbers, found.get(1))
  end)
  let text = linked.replace("SUPPLIER", "Contractor").replace("CUSTOMER", "Council")
  "${outline.contents.join("\n")}\n\n${text}\n\n${text.words().length()} words, ${text.count("[MISSING")} broken references"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
