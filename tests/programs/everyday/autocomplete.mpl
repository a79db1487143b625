# Suggest completions from a trie that counts earlier searches.
struct Trie do
  searches :: Int
  children :: Map<String, Trie>
end

fn empty() -> Trie = Trie {
  searches: 0,
  children: %{}
}

fn query(n :: Int) -> String do
  let syllables = ["ba", "con", "de", "for", "in", "ka", "lo", "mer", "pre", "ti", "un"]
  let parts = for i in 0..2 + n % 3 do
    syllables.get((n * n * (i + 1) + n / 7 * i) % 127 % 11)
  end
  parts.join("")
end

fn insert(trie :: Trie, letters :: List<String>) -> Trie do
  case letters do
    [] -> %{trie | searches: trie.searches + 1}
    letter :: rest ->
      let child = trie.children.get_or(letter, empty())
      %{trie | children: trie.children.put(letter, insert(child, rest))}
  end
end

fn descend(trie :: Trie, letters :: List<String>) -> Trie? do
  case letters do
    [] -> Some(trie)
    letter :: rest -> descend(trie.children.find(letter)?, rest)
  end
end

fn completions(trie :: Trie, prefix :: String) -> List<(String, Int)> do
  let longer = trie.children
    .to_list()
    .flat_map(fn ((letter, child)) -> completions(child, prefix <> letter) end)
  if trie.searches > 0 do
    (prefix, trie.searches) :: longer
  else
    longer
  end
end

fn suggest(trie :: Trie, prefix :: String) -> List<String> do
  case descend(trie, prefix.chars()) do
    None -> []
    Some(below) -> completions(below, prefix)
      |> List.sort_by(fn ((word, searches)) -> (-searches, word) end)
      |> List.take(3)
      |> List.map(Tuple.first)
  end
end

pub fn run(size :: Int) -> String do
  let trie = (0..size)
    .to_list()
    .map(query)
    .reduce(empty(), fn trie, word -> insert(trie, word.chars()) end)
  let lines = for n in 0..size / 20 do
    let prefix = query(size + n * 3).slice(0, 3 + n % 4)
    "${prefix}: ${suggest(trie, prefix).join(", ")}"
  end
  lines.join("\n")
end

fn main() do
  println(run(Env.args().head().to_int().unwrap()))
end
