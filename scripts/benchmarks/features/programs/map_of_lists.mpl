# Build an inverted index, which is a map of lists.
fn add(index :: Map<Int, List<Int>>, term :: Int, page :: Int) -> Map<Int, List<Int>> do
  index.put(term, index.get_or(term, []).append(page))
end

fn run(n :: Int) -> String do
  let index = (0..n).reduce(%{}, fn index, page ->
    add(add(index, page % 997, page), page * 7 % 1009, page)
  end)
  "${index.size()} ${index.values().map(fn pages -> pages.length() * pages.last() end).sum()}"
end

fn main() = println(run(Env.args().head().to_int().unwrap()))
