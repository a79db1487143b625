pub struct Balance do
  cents :: Int
  payments :: Int
end

@entity service Account do
  fn init(_name :: String) = Balance {
    cents: 0,
    payments: 0
  }

  fn upgrade(cents :: Int) = Balance {
    cents: cents,
    payments: 0
  }

  call Pay(cents :: Int) :: Int do |balance|
    let total = balance.cents + cents
    (
      Balance {
        cents: total,
        payments: balance.payments + 1
      },
      total
    )
  end
end

@step fn pack(item :: String) = Sim.note("packed", item)

@step pub fn ship(item :: String) -> String = panic("not stubbed")

@workflow pub fn order(item :: String) -> String do
  Workflow.sleep(86400000)
  if Workflow.patched("pack") do
    pack(item)
  end
  ship(item)
end
