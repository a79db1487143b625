# Capitalize the allergens in a bakery's ingredient lists, and check claims such as "vegan".
let ingredients = [
  "wheat flour",
  "sugar",
  "salted butter",
  "free-range eggs",
  "sea salt",
  "rye flour (12%)",
  "roasted hazelnuts",
  "yeast",
  "rapeseed oil",
  "sesame seeds",
  "dark chocolate (cocoa, soya lecithin)",
  "water",
  "buckwheat",
  "whey powder",
  "nutmeg",
  "ground almonds",
  "dried apricots"
]

let allergens = %{
  "wheat" => "gluten",
  "rye" => "gluten",
  "butter" => "milk",
  "whey" => "milk",
  "eggs" => "egg",
  "hazelnuts" => "nuts",
  "almonds" => "nuts",
  "sesame" => "sesame",
  "soya" => "soya"
}

let ruled_out = %{"vegan" => ["milk", "egg"], "gluten-free" => ["gluten"], "nut-free" => ["nuts"]}

let word_pattern = ~r/[A-Za-z]+/

struct Notice do
  name :: String
  text :: String
  groups :: List<String>
  false_claims :: List<String>
end

fn description(n :: Int) -> String do
  let claim = ["Vegan", "Fresh", "Gluten-free", "Nut-free vegan", "Rustic"].get(n % 5)
  let kind = ["loaf", "bun", "tart"].get(n % 3)
  let parts = (0..3 + n % 7).map(fn k -> ingredients.get((n + k * (1 + n % 16)) % 17) end)
  "${claim} ${kind} ${n}: ${parts.join(", ").capitalize()}."
end

fn emphasise(word :: String) -> String do
  if allergens.contains(word.to_lower()) do
    word.to_upper()
  else
    word
  end
end

fn notice(line :: String) -> Notice do
  let (name, list) = line.split_once(": ").unwrap()
  let groups = Regex.find_all(word_pattern, list.to_lower())
    |> List.filter_map(fn word -> allergens.find(word) end)
    |> List.uniq
    |> List.sort
  let false_claims = name
    .to_lower()
    .words()
    .filter(fn claim -> ruled_out.get_or(claim, []).any(fn group -> groups.contains(group) end) end)
  let marked = Regex.replace_with(word_pattern, list, fn found -> emphasise(found.head()) end)
  let warning = if groups.is_empty() do
    "No allergens."
  else
    "Contains ${groups.join(", ")}."
  end
  Notice {
    name: name,
    text: "${name}: ${marked} ${warning}",
    groups: groups,
    false_claims: false_claims
  }
end

pub fn run(size :: Int) -> String do
  let notices = (0..size).map(description).map(notice)
  let counts = notices.flat_map(fn n -> n.groups end).frequencies()
  let totals = for (group, count) in counts.to_list().sort() do
    "${group}: ${count}"
  end
  let wrong = for n in notices when not n.false_claims.is_empty() do
    "${n.name} is not ${n.false_claims.join(" or ")}"
  end
  let shown = notices.take(6).map(fn n -> n.text end)
  (shown ++ totals ++ wrong.take(6)).append("${wrong.length()} wrongly named").join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
