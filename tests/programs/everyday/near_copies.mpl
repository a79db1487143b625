# Detect copied essays by the word trigrams that they share.
fn essay(n :: Int) -> String do
  let vocabulary = "the river town grew mill trade bridge old king built a wall and market fell war came".words()
  let source = n - n % 3
  let words = for i in 0..90 do
    let seed = if i % 13 == n % 13 do
      n + 1000
    else
      source
    end
    vocabulary.get((seed * 7919 + i * i * 31 + seed * i * 17) % 1009 % vocabulary.length())
  end
  words.join(" ").capitalize() <> "."
end

fn shingles(text :: String) -> Set<(String, String, String)> do
  let words = text.to_lower().replace(".", "").words()
  let runs = for i in 0..words.length() - 2 do
    (words.get(i), words.get(i + 1), words.get(i + 2))
  end
  Set.from_list(runs)
end

fn likeness(a, b) -> Int do
  let shared = Set.intersection(a, b).size()
  100 * shared / (Set.size(a) + Set.size(b) - shared)
end

pub fn run(size :: Int) -> String do
  let prints = for n in 0..size do
    shingles(essay(n))
  end
  let pairs = for a in 0..size do
    for b in a + 1..size do
      (likeness(prints.get(a), prints.get(b)), a, b)
    end
  end
  pairs.flatten()
    |> List.filter(fn ((percent, _, _)) -> percent >= 30 end)
    |> List.sort_by(fn ((percent, a, b)) -> (-percent, a, b) end)
    |> List.map(fn ((percent, a, b)) -> "essays ${a} and ${b}: ${percent}% alike" end)
    |> List.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
