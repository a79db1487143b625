# Reading the keys compacts a nearly empty map in the middle of an in-place update.

struct Stock do
  counts :: Map<Int, Int>
  taken :: Int
end

fn take_first(stock :: Stock) -> Stock = Stock {
  counts: stock.counts.delete(stock.counts.keys().head()),
  taken: stock.taken + 1
}

fn drain(stock :: Stock) -> Stock = if stock.taken == 498 do
  stock
else
  drain(take_first(stock))
end

fn main() do
  let counts = Map.from_list(for n in 0..500 do
    (n, n)
  end)
  println("${drain(Stock { counts, taken: 0 })}")
end
