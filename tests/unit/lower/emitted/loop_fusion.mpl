struct Sale do
  shop :: String
  cents :: Int
end

fn sale(line :: String) -> Sale do
  let fields = line.split(",")
  Sale {
    shop: fields.get(0),
    cents: fields.get(1).to_int().unwrap()
  }
end

# `sale` may panic, and to add up cannot: one loop, which gets the lines bit by bit.
pub fn takings(text :: String) -> Map<String, Int> do
  let lines = text.split("\n").filter(fn line -> line != "" end)
  let sales = lines.map(sale)
  sales.reduce(%{}, fn (sums, one) -> sums.put(one.shop, sums.get_or(one.shop, 0) + one.cents) end)
end

# Nothing may be printed before all lines have been found right.
pub fn show(text :: String) do
  for one in text.lines().tail().map(sale) do
    println(one.shop)
  end
  ()
end

pub fn long_words(text :: String) -> List<String> do
  let trimmed = text.words().map(fn word -> word.remove_suffix(".") end)
  trimmed.filter(fn word -> word.length() > 7 end)
end

# The list is asked for twice.
pub fn mean_length(text :: String) -> Int do
  let words = text.words()
  words.map(String.length).sum() / words.length()
end

# The first loop reads the set that the second makes new versions of.
pub fn reached(seen :: Set<Int>, last :: List<Int>) -> Set<Int> do
  last.map(fn n -> n / 2 end).filter(fn n -> not seen.contains(n) end).reduce(seen, Set.add)
end
