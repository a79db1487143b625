# Update maps in the state of a service.
struct Stock do
  levels :: Map<String, Int>
  sold :: Set<String>
  orders :: Int
end

service Store do
  fn init() = Stock {
    levels: %{},
    sold: Set.new(),
    orders: 0
  }

  call Change(item :: String, by :: Int) :: Int do |stock|
    let level = stock.levels.get_or(item, 0) + by
    let sold = if by < 0 do
      stock.sold.add(item)
    else
      stock.sold
    end
    (
      Stock {
        levels: stock.levels.put(item, level),
        sold: sold,
        orders: stock.orders + 1
      },
      level
    )
  end
end

fn run(n :: Int) -> String do
  let store = Store.start()
  "${(0..n).reduce(0, fn sum, i -> sum + Store.change(store, "item${i % (n / 10)}", i % 7 - 2) end)}"
end

fn main() = println(run(Env.args().head().to_int().unwrap()))
