# Each type of column, as `Row` decodes it, as it sorts, and as it compares with a parameter.

struct Order do
  group :: String
  limit :: Int
  ratio :: Float
  is_paid :: Bool
  price :: Decimal
  placed :: DateTime
  data :: Bytes
  note :: String?
  shipped :: DateTime?
end deriving(Eq, Row)

@entity service Sale do
  fn init(_key :: Int) -> Order? = None

  call Put(order :: Order) :: Int do |_before|
    (Some(order), 0)
  end

  @index(placed, key)
  @index(group, price)
  fn view(order) = order
end

fn instant(text :: String) = DateTime.from_iso8601(text).unwrap()

# Every column of a row is greater than that of the previous row.
fn orders() -> List<Order> do
  let groups = ["", "1", "10", "9", "a'b"]
  let integers = [-9223372036854775807 - 1, -1, 9, 10, 9223372036854775807]
  let floats = [-1.0e308, 5.0e-324, 0.1 + 0.2, 0.390514, 1.0e22]
  let prices = ["-0.000000000001", "0.390514", "9.50", "10", "9223372036854775807"]
  let instants = [
    "0001-01-01T00:00:00Z",
    "2024-03-10T06:00:00Z",
    "2024-03-10T06:00:00.000001Z",
    "2024-03-10T06:00:00.002Z",
    "9999-12-31T23:59:59.999999Z"
  ]
  let bytes = [[], [0], [0, 255], [97], [255]]
  for n in 0..5 do
    Order {
      group: groups[n],
      limit: integers[n],
      ratio: floats[n],
      is_paid: n > 2,
      price: String.to_decimal(prices[n]).unwrap(),
      placed: instant(instants[n]),
      data: Bytes.from_list(bytes[n]),
      note: [None, Some(""), Some("NULL"), Some("é"), None][n],
      shipped: [None, Some(instant(instants[n]))][n % 2]
    }
  end
end

fn select(clauses :: String, parameters :: List<String>) -> List<Order> do
  Pool.query(Entity.database(), "SELECT * FROM \"order\" ${clauses}", parameters)
    .unwrap()
    .map(fn row -> Order.from_row(row).unwrap() end)
end

fn check(column :: String, parameter :: Fun(Order) -> String) do
  let all = orders()
  let is_sorted = select("ORDER BY ${column}", []) == all
  let compares = (0..5)
    .to_list()
    .all(fn n ->
      select("WHERE ${column} = $1", [parameter(all[n])]) == [all[n]]
        and select("WHERE ${column} >= $1 ORDER BY key", [parameter(all[n])]) == all.drop(n)
    end)
  println("${column} ${is_sorted} ${compares}")
end

fn main() do
  for order in orders() do
    Sale.put(order.limit, order)
  end
  check("key", fn order -> "${order.limit}" end)
  check("\"group\"", fn order -> order.group end)
  check("\"limit\"", fn order -> "${order.limit}" end)
  check("ratio", fn order -> "${order.ratio}" end)
  check("price", fn order -> "${order.price}" end)
  check("placed", fn order -> Sql.from_datetime(order.placed) end)
  check("price * 1", fn order -> "${order.price}" end)
  check("lower(\"group\")", fn order -> order.group end)
  check("data", fn order -> Sql.from_bytes(order.data) end)
  println("${select("WHERE is_paid", []).length()} ${select("WHERE is_paid = $1", ["0"]).length()}")
end
