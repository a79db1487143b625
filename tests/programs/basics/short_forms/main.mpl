import Solid
import Shapes

struct Point do
  name :: String
end

struct Account do
  balance :: Int
  corner :: Shapes.Point = Shapes.Point {
    x: 0,
    y: 0
  }
end

service Bank do
  fn init(balance :: Int) = Account { balance }

  call Balance() :: Int do |Account { balance } as account|
    (account, balance)
  end

  cast Deposit(amount :: Int) do |Account { balance, corner: Shapes.Point { x } }|
    Account { balance: balance + amount + x }
  end

  receive matching do |Account { balance }|
    fee -> Account { balance: balance - fee }
  end

  terminate do |Account { balance }|
    println("closed with ${balance}")
  end
end

@entity service Average do
  fn init(_key :: String) = (0, 0)

  call Add(n :: Int) :: Int do |(sum, count)|
    ((sum + n, count + 1), (sum + n) / (count + 1))
  end
end

fn parse(text :: String) -> Int ! String = String.to_int(text).ok_or("not a number: ${text}")

fn divide(a :: Int, b :: Int) -> Int ! String = if b == 0 do
  Err("zero")
else
  Ok(a / b)
end

fn doubled(text :: String) -> Int do
  let n = case parse(text) do
    Ok(n) -> n
    Err(_) -> return -1
  end
  n * 2
end

fn share(text :: String) -> Int ! String do
  Ok(
    text
      |> parse()?
      |2> divide(100)?
      |> Int.to_string
      |> parse?
  )
end

actor listener() do
  receive matching do
    0 -> return
    n -> println("got ${n}")
    after 5000 -> return
  end
  listener()
end

fn main() do
  println("${doubled("4")} ${doubled("four")}")
  println("${share("5")} ${share("0")} ${share("five")}")

  let (x, y, z, value) = (1, 2, 3, "text")
  let point = Shapes.Point { y, x }
  let Shapes.Spot { x: left, y } = %{point | x: 7}
  let Solid.Point { z } = Solid.Point { z }
  println("${point} ${left} ${y} ${z} ${Point { name: "own" }} ${Shapes.Box { value }}")
  let x = 9
  case %{point | x} do
    Shapes.Point { x: 0 } -> println("zero")
    Shapes.Point { x, y } -> println("${x} ${y}")
  end

  let bank = Bank.start(10)
  Bank.deposit(bank, 5)
  send(bank, 1)
  println("${Bank.balance(bank)} ${Average.add("a", 2)} ${Average.add("a", 6)}")
  Service.stop(bank)

  let pid = spawn(listener)
  send(pid, 1)
  send(pid, 0)
  send(pid, 2)
end
