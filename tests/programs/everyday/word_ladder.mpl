# Find the shortest word ladders, changing one letter at each step.
let consonants = "bcdfghlmnprst".chars()

let vowels = "aeiou".chars()

fn made_up(n :: Int) -> String do
  let code = (n * 7919 + n * n / 7) % 2535
  consonants.get(code % 13)
    <> vowels.get(code / 13 % 5)
    <> consonants.get(code / 65 % 13)
    <> consonants.get(code / 845)
end

fn patterns(word :: String) -> List<String> do
  for i in 0..word.length() do
    word.slice(0, i) <> "_" <> word.slice(i + 1, word.length())
  end
end

fn path_to(word :: String, came_from :: Map<String, String?>) -> List<String> do
  case came_from.get(word) do
    Some(before) -> path_to(before, came_from).append(word)
    None -> [word]
  end
end

fn search(queue, came_from, goal, buckets) -> List<String>? do
  let (word, rest) = Queue.try_pop(queue)?
  if word == goal do
    return Some(path_to(word, came_from))
  end
  let neighbours = patterns(word).flat_map(fn pattern -> Map.get(buckets, pattern) end)
  let (queue, came_from) = neighbours.reduce((rest, came_from), fn ((queue, came_from), other) ->
    if came_from.has_key(other) do
      (queue, came_from)
    else
      (queue.push(other), came_from.put(other, Some(word)))
    end
  end)
  search(queue, came_from, goal, buckets)
end

pub fn run(size :: Int) -> String do
  let words = (0..size).map(made_up).uniq()
  let buckets = words.reduce(%{}, fn (buckets, word) ->
    patterns(word)
      .reduce(buckets, fn (buckets, pattern) ->
        buckets.update(pattern, [word], fn others -> others.append(word) end)
      end)
  end)
  let lines = for i in 0..4 do
    let start = words.get(i)
    let goal = words.get(words.length() - 1 - i)
    case search(Queue.new().push(start), %{start => None}, goal, buckets) do
      Some(ladder) -> ladder.join(" > ")
      None -> "no ladder from ${start} to ${goal}"
    end
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
