# Generate letters from a template with fields and filters, and join them into one string.
type Part do
  Literal(String)
  Field(name :: String, filters :: List<String>)
end

fn template() -> String do
  let address = "{{ name | title }}\n{{ street }}\n{{ city | upper }}\n\nDear {{ name | title }},\n"
  let body = "our books show that invoice {{ invoice | padded }} of {{ amount }} euros is open.\n"
  address
    <> body
    <> "Please pay at our office in {{ city }} within {{ days }} days.\n{{ signer }}\n"
end

fn compile(source :: String) -> List<Part> do
  source.split("{{").flat_map(fn piece ->
    case piece.split_once("}}") do
      Some((inside, text)) ->
        let words = inside.split("|").map(String.trim)
        [Field(words.head(), words.tail()), Literal(text)]
      None -> [Literal(piece)]
    end
  end)
end

fn filtered(text :: String, name :: String) -> String do
  case name do
    "upper" -> text.to_upper()
    "title" -> text.words().map(String.capitalize).join(" ")
    "padded" -> text.pad_start(8, "0")
    _ -> panic("there is no filter ${name}")
  end
end

fn render(parts :: List<Part>, fields :: Map<String, String>) -> String do
  let pieces = for part in parts do
    case part do
      Literal(text) -> text
      Field(name, filters) -> filters.reduce(fields.get_or(name, "?"), filtered)
    end
  end
  pieces.join("")
end

fn customer(n :: Int) -> Map<String, String> do
  %{
    "name" => ["ada king", "ben de vries", "cleo park"].get(n % 3),
    "street" => "${n % 120 + 1} Mill Lane",
    "city" => ["Leeds", "Ghent", "Turin", "Graz"].get(n % 4),
    "invoice" => "${n * 17}",
    "amount" => "${n * 7919 % 900}",
    "days" => "${7 + n % 3 * 7}"
  }
end

pub fn run(size :: Int) -> String do
  let parts = compile(template())
  (0..size).map(fn n -> render(parts, customer(n)) end).join("-".repeat(40) <> "\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
