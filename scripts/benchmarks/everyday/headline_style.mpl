# Convert headlines to title case by a style guide, and truncate them to fit their column.
let minor = Set.from_list(["a", "an", "the", "and", "but", "of", "in", "on", "to", "for", "at"])

let spellings = %{"uefa" => "UEFA", "tv" => "TV", "ebay" => "eBay", "mclaren" => "McLaren"}

let subjects = ["UEFA", "the mayor of leeds", "ex-champion", "McLAREN", "ebay", "a tv star"]

let verbs = ["bids for", "WALKS OUT ON", "says no to", "is in talks on", "hits back at"]

let objects = ["state-of-the-art arena", "the deal", "pay-per-view tv", "an end to the strike"]

let tails = ["", ": a guide for the fans", "  but doubts live on", ": the full story"]

let column = 56

fn draft(n :: Int) -> String do
  "${subjects.get(n % 6)} ${verbs.get(n / 2 % 5)} ${objects.get(n / 3 % 4)}${tails.get(n % 7 % 4)}"
end

fn styled(word :: String, stressed :: Bool) -> String do
  case spellings.find(word) do
    Some(spelling) -> spelling
    None when minor.contains(word) and not stressed -> word
    None when word.contains("-") -> title_words(word.split("-")).join("-")
    None -> word.capitalize()
  end
end

# The first and last words are capitalized even if they are minor words.
fn title_words(words :: List<String>) -> List<String> do
  let last = words.length() - 1
  for (i, word) in words.enumerate() do
    styled(word, i == 0 or i == last)
  end
end

fn title_case(headline :: String) -> String do
  headline.to_lower().split(":").map(fn part -> title_words(part.words()).join(" ") end).join(": ")
end

fn fitted(headline :: String) -> String do
  if headline.length() <= column do
    return headline
  end
  let whole_words = headline.slice(0, column).split(" ").reverse().tail()
  let kept = whole_words.drop_while(fn word -> minor.contains(word.to_lower()) end).reverse()
  kept.join(" ").remove_suffix(":") <> "…"
end

pub fn run(size :: Int) -> String do
  let headlines = (0..size).map(fn n -> fitted(title_case(draft(n))) end)
  let cut = headlines.count(fn headline -> headline.ends_with("…") end)
  headlines.append("${cut} of ${size} were cut").join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
