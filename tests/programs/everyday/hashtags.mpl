# Split hashtags into the fewest dictionary words by dynamic programming over prefixes.
fn vocabulary() -> List<String> do
  let short = "a an at in on no now here where the them me men sun day night to get her "
  let long = "together nowhere sunday tonight theme other mother moth art start star rain train"
  (short <> long).words()
end

fn hashtag(n :: Int, words :: List<String>) -> String do
  let parts = for i in 0..3 + n % 5 do
    words.get((n * 7 + i * i * 5 + n / 9 * i) % words.length())
  end
  let typo = if n % 11 == 10 do
    "q"
  else
    ""
  end
  "#" <> parts.join("") <> typo
end

fn split(text :: String, dictionary :: Set<String>, longest :: Int) -> List<String>? do
  let best = (1..text.length() + 1).to_list().reduce(%{0 => []}, fn (best, stop) ->
    let starts = Math.max(0, stop - longest)..stop
    let candidates = for start in starts when best.has_key(start)
        and dictionary.contains(text.slice(start, stop)) do
      best.get(start).append(text.slice(start, stop))
    end
    case candidates.min_by(List.length) do
      Some(words) -> best.put(stop, words)
      None -> best
    end
  end)
  best.find(text.length())
end

pub fn run(size :: Int) -> String do
  let words = vocabulary()
  let dictionary = Set.from_list(words)
  let longest = words.map(String.length).max().unwrap()
  let lines = for n in 0..size do
    let tag = hashtag(n, words)
    case split(tag.remove_prefix("#"), dictionary, longest) do
      Some(parts) -> "#" <> parts.map(String.capitalize).join("")
      None -> "${tag} (unreadable)"
    end
  end
  lines.join("\n")
end

fn main() do
  println(run(Env.args().head().to_int().unwrap()))
end
