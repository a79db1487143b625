# Allergen notices for ingredient lists.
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

pub struct Notice do
  name :: String
  text :: String
  groups :: List<String>
  false_claims :: List<String>
end

fn emphasise(word :: String) -> String do
  if allergens.contains(word.to_lower()) do
    word.to_upper()
  else
    word
  end
end

pub fn notice(line :: String) -> Notice do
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
