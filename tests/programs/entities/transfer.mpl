@entity service Account do
  fn init(_owner :: String) = 0

  call Balance() :: Int do |cents|
    (cents, cents)
  end

  call Transfer(to :: String, amount :: Int) :: Bool do |cents|
    if amount > cents do
      (cents, false)
    else
      Account.credit(to, amount)
      (cents - amount, true)
    end
  end

  cast Credit(amount :: Int) do |cents|
    cents + amount
  end
end

fn main() do
  Account.credit("ann", 100)
  println("${Account.transfer("ann", "bob", 30, id: "payment-17")} ${Account.balance("ann")}")
end
