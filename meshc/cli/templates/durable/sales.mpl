from Shipping import ship

pub fn products() = ["sencha", "assam", "rooibos"]

# A row of the SQL relation `low_stock`, whose column `key` is the product.
struct LowStock do
  available :: Int
end deriving(Row)

# The number of unsold items of one product. All nodes share this state, which survives crashes.
@entity service Stock do
  fn init(_product :: String) = 10

  # Sell one item. The reply is false if the product is sold out.
  call Sell(order :: String) :: Bool do |available|
    if available > 0 do
      # The run is committed together with the sale, and makes the slow call outside the handler.
      Workflow.start(Crypto.uuid4(), ship, Service.key(), order)
      (available - 1, true)
    else
      (available, false)
    end
  end

  call Available() :: Int do |available|
    (available, available)
  end

  fn view(available) -> LowStock? when available < 3 = Some(LowStock { available })
  fn view(_) = None
end

# Return the products that are running out, the scarcest first.
pub fn low_stock() -> List<String> ! String do
  let rows = Pool.query(Entity.database(), "SELECT key FROM low_stock ORDER BY available, key", [])?
  Ok(rows.map(fn row -> row.get("key") end))
end
