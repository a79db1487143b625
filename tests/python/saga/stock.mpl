pub type Refusal do
  OutOfStock(Int)
  Closed
end

pub struct Shelf do
  property :: String
  label :: String?
end

@entity service Item do
  fn init(_sku :: String) = 0

  call List() :: List<Shelf> do |count|
    (count, [
      Shelf {
        property: "north",
        label: Some("tea")
      }
    ])
  end

  call Take(amount :: Int) :: List<Int> ! Refusal do |count|
    if amount > count do
      (count, Err(OutOfStock(count)))
    else
      (count - amount, Ok([count]))
    end
  end

  cast Add(amount :: Int) do |count|
    count + amount
  end
end
