@step fn charge(cents :: Int) -> Int do
  println("charged ${cents}")
  Math.max(cents, if cents < 100 or (return 100) do
    0
  else
    1
  end)
end

@workflow fn checkout(cents :: Int) -> Int ! String do
  cents > 0 or (return Err("nothing to pay"))
  Ok(charge(cents) + (return Ok(charge(1))) + charge(2))
end

@workflow fn count_down(n :: Int) -> Bool = not (n == 0 or (return count_down(n - 1))) == false

@entity service Wallet do
  fn init(_key :: String) = 5

  call Spend(cents :: Int) :: Bool do |balance|
    (balance - cents, cents <= balance or (return (balance, false)))
  end
end

fn main() do
  println("${Workflow.await(Workflow.start("a", checkout, 0), 60000)}")
  println("${Workflow.await(Workflow.start("b", checkout, 500), 60000)}")
  println("${Workflow.await(Workflow.start("c", count_down, 2), 60000)}")
  println("${Wallet.spend("w", 9)} ${Wallet.spend("w", 5)} ${Wallet.spend("w", 1)}")
end
