# The program of the nodes in the tests of clients. It prints `ready NAME`, and serves until it is stopped.
from Vault import open_vaults

pub struct Receipt do
  cents :: Int
  note :: String
end

@entity service Account do
  fn init(_owner :: String) = 0

  call Deposit(cents :: Int) :: Int do |balance|
    (balance + cents, balance + cents)
  end

  call Withdraw(cents :: Int) :: Receipt ! String do |balance|
    if cents > balance do
      (balance, Err("only ${balance} left"))
    else
      (balance - cents, Ok(Receipt {
        cents: cents,
        note: "paid"
      }))
    end
  end

  call Balance() :: Int do |balance|
    (balance, balance)
  end

  call SlowDeposit(cents :: Int, ms :: Int) :: Int do |balance|
    Timer.sleep(ms)
    (balance + cents, balance + cents)
  end

  call Host() :: String do |balance|
    (balance, Node.self())
  end

  call Peers() :: List<String> do |balance|
    (balance, Node.list())
  end

  call Padding(size :: Int) :: String do |balance|
    (balance, String.repeat("x", size))
  end

  call Divide(divisor :: Int) :: Int do |balance|
    (balance, balance / divisor)
  end

  cast Credit(cents :: Int) do |balance|
    balance + cents
  end
end

pub fn approval() -> Signal<Bool> = Signal.of("approval")

@workflow pub fn grant(owner :: String, cents :: Int) -> Int ! String do
  case Workflow.receive(approval(), 86400000) do
    Some(true) -> Ok(Account.deposit(owner, cents))
    _ -> Err("not approved")
  end
end

@workflow pub fn refund(cents :: Int) -> Int ! String do
  if cents > 0 do
    Ok(cents)
  else
    Err("nothing to refund")
  end
end

pub fn transfer(from :: String, to :: String, cents :: Int) -> Int ! String do
  Account.withdraw(from, cents)?
  Ok(Account.deposit(to, cents))
end

pub fn hold_lease() = Lease.hold("audit", fn _token -> 1 end)

fn main() do
  Node.start(Env.get("NODE", ""), Env.get("COOKIE", ""))
  Account.balance("warm-up")
  open_vaults()
  println("ready ${Node.self()}")
end
