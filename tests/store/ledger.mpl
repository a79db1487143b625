# The program whose store `test_verification.py` damages.

struct Balance do
  cents :: Int
end

struct Funded do
  owner :: String
  cents :: Int
  half :: Float
  is_even :: Bool
  price :: Decimal
  since :: DateTime?
  tag :: Bytes
end deriving(Row)

let factor = 100

# Decoding the state of `Shelf` needs this `let`.
let slots = 8

struct Slot do
  number :: Int
end deriving()

impl Eq for Slot do
  fn eq(self, other :: Slot) -> Bool = self.number % slots == other.number % slots
end

impl Hash for Slot do
  fn hash(self) -> Int = self.number % slots
end

@entity service Shelf do
  fn init() -> Map<Slot, Int> = Map.new()

  cast Put(number :: Int) do |items|
    Map.put(items, Slot { number }, number)
  end
end

@entity service Account do
  fn init(key :: String) -> Balance = Balance { cents: 0 }

  fn upgrade(dollars :: Int) -> Balance = Balance { cents: factor * dollars }

  fn upgrade(text :: String) -> Balance do
    let _ = File.write("effect", text)
    Balance { cents: 0 }
  end

  fn view(balance) -> Funded? do
    if balance.cents > 0 do
      Some(Funded {
        owner: Service.key(),
        cents: balance.cents * factor,
        half: Float.from(balance.cents) / 3.0,
        is_even: balance.cents % 2 == 0,
        price: Decimal.div(Decimal.from(balance.cents), Decimal.from(10), 2),
        since: if balance.cents > 1 do
          Result.ok(DateTime.from_unix_ms(balance.cents))
        else
          None
        end,
        tag: String.to_bytes("é")
      })
    else
      None
    end
  end

  call Deposit(cents :: Int) :: Int do |balance|
    Account.expire(Service.key(), cents, after: 86400000, timer: "expiry")
    (Balance { cents: balance.cents + cents }, cents)
  end

  cast Expire(cents :: Int) do |balance|
    Balance { cents: balance.cents - cents }
  end
end

@step fn double(n :: Int) -> Int = 2 * n

fn note() -> Signal<Int> = Signal.of("note")

@workflow fn audit(n :: Int) -> Int do
  let result = double(double(double(n)))
  if n > 0 do
    Workflow.sleep(86400000)
  end
  result
end

fn main() = if List.contains(Env.args(), "query") do
  query()
else
  fill()
end

fn query() do
  case Pool.query(Entity.database(), "SELECT key FROM funded", []) do
    Ok(rows) -> println("${List.length(rows)}")
    Err(_) -> do
      Timer.sleep(20)
      query()
    end
  end
end

fn fill() do
  Shelf.put(3)
  for n in 0..20 do
    Account.deposit("a${n}", n, id: "first")
  end
  for n in 0..10 do
    Workflow.signal(Workflow.start("r${n}", audit, n), note(), n)
  end
end
