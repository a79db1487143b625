# Redact a long transcript: replace addresses with aliases and mask valid card numbers.
fn message(n :: Int) -> String do
  let user = ["ada", "ben.k", "cleo", "dan_w", "eva"].get(n % 5)
  let group = 1000 + n * 7919 % 9000
  case n % 4 do
    0 -> "Customer: please write to ${user}${n % 23}@example.org about order ${n}."
    1 -> "Agent: thank you, I am looking into it. This may take up to ${n % 9 + 2} minutes."
    2 -> "Customer: my card is 4539 ${group} ${1000 + n * 31 % 9000} 6467, is that right?"
    _ -> "Agent: I have sent a copy to ${user}@shop.example and closed ticket ${group}."
  end
end

# Luhn's check: every second digit from the right is doubled.
fn is_card(number :: String) -> Bool do
  let values = for (i, char) in number.replace(" ", "").reverse().chars().enumerate() do
    let digit = char.to_int().unwrap()
    let value = if i % 2 == 1 do
      digit * 2
    else
      digit
    end
    value / 10 + value % 10
  end
  values.sum() % 10 == 0
end

fn mask_cards(text :: String) -> String do
  Regex.replace_with(~r/\d{4} \d{4} \d{4} (\d{4})/, text, fn [number, ending] ->
    if is_card(number) do
      "**** **** **** ${ending}"
    else
      number
    end
  end)
end

fn hide_addresses(text :: String) -> (String, Int) do
  let address = ~r/[\w.]+@\w+\.\w+/
  let pairs = for (i, found) in Regex.find_all(address, text).uniq().enumerate() do
    (found, "<person ${i + 1}>")
  end
  let aliases = Map.from_list(pairs)
  (Regex.replace_with(address, text, fn found -> aliases.get(found.head()) end), aliases.size())
end

pub fn run(size :: Int) -> String do
  let transcript = (0..size).to_list().map(message).join("\n")
  let (text, people) = hide_addresses(mask_cards(transcript))
  "${text}\n${people} people and ${text.count("**** **** ****")} cards hidden"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
