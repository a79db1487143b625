# The stock and the orders of the shop. The nodes run this project, and `shop.py` imports it for its
# types and client functions.
pub struct Order do
  item :: String
  count :: Int
end

pub struct Receipt do
  cents :: Int
  payment :: String
end

pub type OrderError do
  UnknownItem
  InvalidCount
  SoldOut(left :: Int)
  Declined
end

fn first_stock() = %{"tea" => 10, "cake" => 2}

pub fn is_on_sale(item :: String) -> Bool = first_stock().has_key(item)

@entity service Stock do
  fn init(item :: String) = first_stock().get_or(item, 0)

  call Left() :: Int do |left|
    (left, left)
  end

  call Take(count :: Int) :: Int ! OrderError do |left|
    if count < 1 do
      (left, Err(InvalidCount))
    else if count > left do
      (left, Err(SoldOut(left)))
    else
      (left - count, Ok(left - count))
    end
  end

  call Add(count :: Int) :: Int do |left|
    (left + count, left + count)
  end
end

# A step can run again after a crash, so a real one sends this key to the payment provider.
@step fn charge(cents :: Int) -> String ! OrderError do
  if cents > 2000 do
    Err(Declined)
  else
    Ok(Workflow.idempotency_key())
  end
end

@workflow pub fn checkout(order :: Order) -> Receipt ! OrderError do
  if not is_on_sale(order.item) do
    return Err(UnknownItem)
  end
  Stock.take(order.item, order.count)?
  Workflow.on_failure(fn -> Stock.add(order.item, order.count) end)
  let cents = 400 * order.count
  Ok(Receipt {
    cents: cents,
    payment: charge(cents)?
  })
end

fn main() do
  Node.start_from_env().unwrap()
  println("the stock is open")
end
