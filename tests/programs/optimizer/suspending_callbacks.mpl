# Callbacks that wait become loops of their callers, and keep the order of their effects.
service Prices do
  fn init() = %{"tea" => 3, "jam" => 5}

  call Price(item :: String) :: Int? do |prices|
    (prices, prices.find(item))
  end
end

fn noted(n :: Int) -> Int do
  Timer.sleep(1)
  println("saw ${n}")
  n * 2
end

fn replies(count :: Int) -> List<Int> do
  (0..count).map(fn _ ->
    receive do
      n -> n + 0
    end
  end)
end

fn main() do
  let prices = Prices.start()
  let items = ["jam", "oil", "tea"]
  println("${items.filter_map(fn item -> Prices.price(prices, item) end)}")
  println("${items.find(fn item -> Prices.price(prices, item).is_none() end)}")
  println("${items.sort_by(fn item -> Prices.price(prices, item).unwrap_or(4) end)}")
  println("${items.reduce(%{}, fn found, item -> found.put(item, Prices.price(prices, item)) end)}")
  println("${[1, 2].map(noted).filter(fn n -> noted(n) > 4 end)}")
  println("${[[1], [2]].map(fn row -> row.map(noted).sum() end)}")
  println("${%{"a" => 1}.update("a", 0, noted).map_values(noted)} ${Some(7).map(noted)}")
  for n in 0..3 do
    send(self(), n)
  end
  println("${replies(3)}")
end
