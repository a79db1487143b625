# Compute the cost and lead time of products with shared subassemblies, with memoization.
type Part do
  Bought(cents :: Int, days :: Int)
  Built(labour :: Int, components :: List<(String, Int)>)
end

struct Quote do
  cents :: Int
  days :: Int
end

type Quotes = Map<String, Quote>

fn catalogue(size :: Int) -> Map<String, Part> do
  let parts = for n in 0..size * 6 do
    let (level, number) = (n / size, n % size)
    let part = if level == 0 or n % 11 == 0 do
      Bought(5 + n * 37 % 400, 1 + n % 19)
    else
      let components = for i in 0..2 + n % 3 do
        ("P${level - 1}-${(number * 7 + i * 13) % size}", 1 + (n + i) % 3)
      end
      Built(100 + n % 250, components)
    end
    ("P${level}-${number}", part)
  end
  Map.from_list(parts)
end

fn quote(parts :: Map<String, Part>, name :: String, known :: Quotes) -> (Quote, Quotes) do
  case known.find(name) do
    Some(found) -> (found, known)
    None ->
      let (found, known) = work_out(parts, parts.get(name), known)
      (found, known.put(name, found))
  end
end

fn work_out(parts :: Map<String, Part>, part :: Part, known :: Quotes) -> (Quote, Quotes) do
  case part do
    Bought(cents, days) -> (
      Quote {
        cents: cents,
        days: days
      },
      known
    )
    Built(labour, components) ->
      let start = Quote {
        cents: labour,
        days: 0
      }
      components.reduce((start, known), fn ((sum, known), (name, count)) ->
        let (one, known) = quote(parts, name, known)
        (
          Quote {
            cents: sum.cents + count * one.cents,
            days: Math.max(sum.days, one.days + 1)
          },
          known
        )
      end)
  end
end

pub fn run(size :: Int) -> String do
  let parts = catalogue(size)
  let products = parts.keys().filter(fn name -> name.starts_with("P5-") end)
  let (lines, known) = products.reduce(([], %{}), fn ((lines, known), name) ->
    let (found, known) = quote(parts, name, known)
    (lines.append("${name}: ${found.cents} cents, ${found.days} days"), known)
  end)
  "${lines.join("\n")}\n${known.size()} parts in use"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
