# The list of orders. It is a query on the view of the carts, so it activates none of them.

from Sales import Item, PlacedOrder

pub struct Order do
  id :: String
  placed_ms :: Int
  cents :: Int
  items :: List<Item>
end deriving(Json)

# Return up to `limit` orders of at least `min_cents`, newest first. `cursor` is the time and the id
# of the last order of the previous page. Unlike an offset, it is not affected by new orders.
pub fn newest(min_cents :: Int, cursor :: (Int, String)?, limit :: Int) -> List<Order> ! String do
  let first_page = Query.from("placed_order")
    |> Query.where_op(:cents, :gte, min_cents)
    |> Query.order_by_raw("placed_ms DESC, key DESC")
    |> Query.limit(limit)
  let query = case cursor do
    Some((ms, id)) -> Query.where_raw(first_page, "(placed_ms, key) < (?, ?)", [ms, id])
    None -> first_page
  end
  Result.all(Repo.all(Entity.database(), query)?.map(decode))
end

fn decode(row) do
  let order = PlacedOrder.from_row(row)?
  Ok(Order {
    id: row.get("key"),
    placed_ms: order.placed_ms,
    cents: order.cents,
    items: Json.decode(order.items)?
  })
end
