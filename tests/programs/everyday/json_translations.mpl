# Check JSON translation catalogues against English for missing entries and wrong fields.
struct Catalogue do
  language :: String
  messages :: Map<String, String>
end deriving(Json)

struct Report do
  language :: String
  percent :: Int
  missing :: List<String>
  obsolete :: List<String>
  broken :: List<String>
end deriving(Json)

fn document(language :: String, seed :: Int, size :: Int) -> String do
  let entries = for n in 0..size + seed when seed == 0 or (n + seed) % (6 + seed) != 0 do
    let section = ["menu", "cart", "account", "error"].get(n % 4)
    let field = if seed > 0 and n * seed % 17 == 3 do
      "nom"
    else
      "name"
    end
    let extra = if n % 3 == 0 do
      " ({count})"
    else
      ""
    end
    "\"${section}.item${n}\": \"Text ${n} in ${language} for {${field}}${extra}\""
  end
  "{\"language\": \"${language}\", \"messages\": {${entries.join(", ")}}}"
end

fn fields(message :: String) -> Set<String> = Set.from_list(Regex.find_all(~r/\{\w+\}/, message))

fn check(source :: Map<String, String>, catalogue :: Catalogue) -> Report do
  let messages = catalogue.messages
  let (present, missing) = source.keys().partition(fn key -> messages.has_key(key) end)
  let broken = present.filter(fn key -> fields(source.get(key)) != fields(messages.get(key)) end)
  Report {
    language: catalogue.language,
    percent: 100 * (present.length() - broken.length()) / source.size(),
    missing: missing.sort(),
    obsolete: messages.keys().filter(fn key -> not source.has_key(key) end).sort(),
    broken: broken.sort()
  }
end

pub fn run(size :: Int) -> String do
  let catalogues :: List<Catalogue> = for (seed, language) in ["en", "de", "fr", "pl", "sv"].enumerate() do
    Json.decode(document(language, seed, size)).unwrap()
  end
  let source = catalogues.head().messages
  let reports = catalogues.tail().map(fn catalogue -> check(source, catalogue) end)
  Json.encode(reports.sort_by(fn report -> (-report.percent, report.language) end))
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
