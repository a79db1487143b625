# Fold RNA strands to maximize bond strength with the Nussinov algorithm.
let shortest_loop = 3

let bonds = %{"GC" => 3, "CG" => 3, "AU" => 2, "UA" => 2, "GU" => 1, "UG" => 1}

# The best fold strength for each (start, end) interval. Short intervals have no entry.
type Table = Map<(Int, Int), Int>

fn strand(n :: Int) -> List<String> do
  (0..24 + n % 9).map(fn k -> ["A", "C", "G", "U"].get((k * k * (n + 3) + k * 7 + n) % 31 % 4) end)
end

# Return the bases that can pair with the interval's first base, with their best strengths.
fn pairings(bases :: List<String>, table :: Table, start :: Int, stop :: Int) -> List<(Int, Int)> do
  (start + shortest_loop + 1..stop)
    .to_list()
    .filter_map(fn partner ->
      bonds
        .find(bases.get(start) <> bases.get(partner))
        .map(fn bond ->
          (
            partner,
            bond + table.get_or((start + 1, partner), 0) + table.get_or((partner + 1, stop), 0)
          )
        end)
    end)
end

fn fill(bases :: List<String>) -> Table do
  let count = bases.length()
  Iter.reduce(shortest_loop + 2..count + 1, %{}, fn (table, length) ->
    Iter.reduce(0..count - length + 1, table, fn (table, start) ->
      let stop = start + length
      let paired = pairings(bases, table, start, stop).map(fn ((_, strength)) -> strength end)
      let unpaired = table.get_or((start + 1, stop), 0)
      table.put((start, stop), paired.reduce(unpaired, Math.max))
    end)
  end)
end

fn brackets(bases :: List<String>, table :: Table, start :: Int, stop :: Int) -> String do
  if start >= stop do
    return ""
  end
  let best = table.get_or((start, stop), 0)
  case pairings(bases, table, start, stop).find(fn ((_, strength)) -> strength == best end) do
    Some((partner, _)) -> "(${brackets(bases, table, start + 1, partner)})${brackets(bases, table, partner + 1, stop)}"
    None -> "." <> brackets(bases, table, start + 1, stop)
  end
end

pub fn run(size :: Int) -> String do
  let folds = for bases in (0..size).map(strand) do
    let table = fill(bases)
    let count = bases.length()
    "${bases.join("")}\n${brackets(bases, table, 0, count)} ${table.get((0, count))}"
  end
  folds.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
