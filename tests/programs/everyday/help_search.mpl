# Index help articles by word and rank them for queries, weighting rare words more heavily.
let topics = ["print", "scan", "mail", "login", "backup", "screen", "cable", "disk", "update"]

let endings = ["", "er", "ing", "s", "box", "list", "log"]

type Index = Map<String, List<(Int, Int)>>

fn word(n :: Int) -> String = topics.get(n % 9) <> endings.get(n / 9 % 7)

fn article(n :: Int) -> String do
  let words = for i in 0..20 + n % 15 do
    word((n * 31 + i * i * 7 + n * i) % 211 % (10 + n % 54))
  end
  words.join(" ").capitalize()
end

fn build_index(articles :: List<String>) -> Index do
  articles.enumerate().reduce(%{}, fn (index, (id, text)) ->
    let counts = text.to_lower().words().frequencies()
    counts
      .to_list()
      .reduce(index, fn (index, (term, count)) ->
        index.put(term, index.get_or(term, []).append((id, count)))
      end)
  end)
end

fn search(index :: Index, total :: Int, query :: String) -> List<(Int, Int)> do
  let terms = query.words().filter(fn term -> index.has_key(term) end)
  let scores = terms.reduce(%{}, fn scores, term ->
    let postings = index.get(term)
    let weight = Math.floor(100.0 * Math.log(total.to_float() / postings.length().to_float()))
    postings.reduce(scores, fn (scores, (id, count)) ->
      scores.put(id, scores.get_or(id, 0) + count * weight)
    end)
  end)
  scores.to_list().sort_by(fn ((id, score)) -> (-score, id) end).take(3)
end

pub fn run(size :: Int) -> String do
  let index = build_index((0..size).map(article))
  let lines = for n in 0..25 do
    let query = "${word(n * 5)} ${word(n * 11 + 3)} ${word(n * n + 40)}"
    let hits = for (id, score) in search(index, size, query) do
      "#${id} (${score})"
    end
    "${query}: ${hits.join(", ")}"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
