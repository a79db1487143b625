pub struct Balance do
  cents :: Int
  payments :: Int
end

@entity service Account do
  fn init(_name :: String) = 0

  fn upgrade(newer :: Balance) = newer.cents

  call Pay(cents :: Int) :: Int do |balance|
    (balance + cents, balance + cents)
  end
end

@step pub fn ship(item :: String) -> String = panic("not stubbed")

@workflow pub fn order(item :: String) -> String do
  Workflow.sleep(86400000)
  ship(item)
end
