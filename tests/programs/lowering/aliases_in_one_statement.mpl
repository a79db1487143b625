# One statement reads a value through one name and updates it through an alias.
struct Pair do
  a :: Int
  b :: Int
  c :: Int
  d :: Int
  e :: Int
end

struct Shop do
  stock :: Map<String, Int>
  sold :: Int
end

fn swapped(pair :: Pair) -> Pair do
  let before = pair
  %{pair | a: before.b, b: before.a}
end

fn grown(table :: Map<Int, Int>) -> Map<Int, Int> do
  let before = table
  before.keys().reduce(table, fn all, key -> all.put(key + 10, 1) end)
end

fn without(shop :: Shop, name :: String) = %{shop |
  stock: shop.stock.delete(name),
  sold: shop.sold + 1
}

fn emptied(shop :: Shop) -> Shop do
  let stock = shop.stock
  stock.keys().reduce(shop, fn left, name -> without(left, name) end)
end

fn tenfold(rows :: Map<Int, List<Int>>, key :: Int) do
  let row = rows.get_or(key, [])
  row.reduce(rows, fn all, n ->
    if n < 100 do
      all.put(key, all.get_or(key, []).append(n * 10))
    else
      all
    end
  end)
end

fn turned(cells :: List<Int>) -> List<Int> do
  let old = cells
  old.enumerate().reduce(cells, fn all, (at, n) -> all.set((at + 1) % 3, n) end)
end

fn numbered(items :: List<Int>, 0) = items

fn numbered(items :: List<Int>, left :: Int) do
  let before = items
  numbered(items ++ (0..3).map(fn n -> before.length() + n end), left - 1)
end

fn main() do
  println("${swapped(Pair { a: 1, b: 2, c: 3, d: 4, e: 5 }).b}")
  println("${grown(%{1 => 1, 2 => 2}).size()}")
  println("${emptied(Shop { stock: %{"a" => 1, "b" => 2}, sold: 0 }).sold}")
  println("${tenfold(Map.new().put(0, [1, 2]), 0).get_or(0, []).sum()}")
  println("${turned([1, 2, 3]).get(2)}")
  println("${numbered([0], 1).sum()}")
end
