# Normalize customer-entered addresses into postal labels, and count the unusable ones.
let people = ["ada lovell", "BEN OKAFOR", "cleo  smith-jones", "Dr. dan Weiss", "eve MARSH"]

let streets = ["mill rd", "HIGH ST.", "station ave", "Old  Church Ln", "park road", "kings sq."]

let towns = ["leeds", "MILTON KEYNES", "York", "st albans"]

let postcodes = ["ls14ap", "MK9 3eb", "yo1  7hh", "AL35DJ", "unknown", "ls2 9jt", "yo10 5DD"]

let long_forms = %{
  "rd" => "road",
  "st" => "street",
  "ave" => "avenue",
  "ln" => "lane",
  "sq" => "square"
}

fn typed(n :: Int) -> String do
  let parts = [
    people.get(n % 5),
    "${1 + n * 7 % 120} ${streets.get(n / 3 % 6)}",
    towns.get(n / 2 % 4),
    postcodes.get(n % 7)
  ]
  let given = if n % 19 == 0 do
    parts.tail()
  else
    parts
  end
  given.join([", ", ",", " ,  "].get(n % 3))
end

fn capitals(word :: String) -> String = word.split("-").map(String.capitalize).join("-")

fn tidy_name(text :: String) -> String = text.replace(".", "").words().map(capitals).join(" ")

fn tidy_street(text :: String) -> String do
  text.to_lower().words()
    |> List.map(fn word -> word.remove_suffix(".") end)
    |> List.map(fn word -> capitals(long_forms.get_or(word, word)) end)
    |> List.join(" ")
end

fn tidy_postcode(text :: String) -> String? do
  let code = text.replace(" ", "").to_upper()
  let [_, district, unit] = Regex.captures(~r/^([A-Z]{1,2}\d{1,2})(\d[A-Z]{2})$/, code)?
  Some("${district} ${unit}")
end

fn label(address :: String) -> String? do
  case address.split(",") do
    [name, street, town, postcode] ->
      let code = tidy_postcode(postcode)?
      Some([tidy_name(name), tidy_street(street), town.trim().to_upper(), code].join("\n"))
    _ -> None
  end
end

pub fn run(size :: Int) -> String do
  let labels = (0..size).map(typed).filter_map(label)
  "${labels.join("\n\n")}\n\n${size - labels.length()} addresses need a second look"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
