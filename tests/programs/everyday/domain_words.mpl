# Segment domain names into their most likely words.
struct Cut do
  cost :: Int
  words :: List<String>
end

fn vocabulary() -> List<String> do
  let text = "the a in on now here no where there pen island is land expert experts change exchange"
  "${text} book books shop hop art start star tart up cup cake cakes best rest".words()
end

fn domain(words :: List<String>, n :: Int) -> String do
  let parts = for i in 0..3 + n % 4 do
    words.get((n * 17 + i * i * 5 + n / 7 * i) % words.length())
  end
  if n % 6 == 0 do
    parts.join("x")
  else
    parts.join("")
  end
end

fn cost(costs :: Map<String, Int>, word :: String) -> Int = costs.get_or(
  word,
  60 + 40 * word.length()
)

fn segment(costs :: Map<String, Int>, name :: String) -> Cut do
  let nothing = Cut {
    cost: 0,
    words: []
  }
  let best = List.collect(1..name.length() + 1).reduce([nothing], fn best, stop ->
    let options = for start in Math.max(0, stop - 8)..stop do
      (best.get(start).cost + cost(costs, name.slice(start, stop)), start)
    end
    let (least, start) = options.min().unwrap()
    best.append(Cut {
      cost: least,
      words: best.get(start).words.append(name.slice(start, stop))
    })
  end)
  best.last()
end

pub fn run(size :: Int) -> String do
  let words = vocabulary()
  let costs = words.enumerate().map(fn ((rank, word)) -> (word, 20 + rank) end)
    |> Map.from_list
  let lines = for n in 0..size do
    let cut = segment(costs, domain(words, n))
    "${cut.words.join("-")} (${cut.cost})"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
