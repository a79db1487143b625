# Read shared expenses from CSV, and compute the transfers that settle them.
fn person(n :: Int) -> String do
  ["Ada", "Ben", "Cleo", "Dan", "Eva", "Finn", "Gus", "Hana", "Ivo", "Jo", "Kim"].get(n % 11)
end

fn table(size :: Int) -> String do
  let lines = for n in 0..size do
    let guests = for i in 0..2 + n % 4 do
      person(n * 3 + i * 2)
    end
    "${person(n * n + n / 5)},\"Meal, day ${n / 3}\",${500 + n * 377 % 9000},${guests.join(";")}"
  end
  ("payer,what,cents,shared_by" :: lines).join("\n")
end

fn credit(balances :: Map<String, Int>, name :: String, cents :: Int) -> Map<String, Int> do
  balances.update(name, cents, fn sum -> sum + cents end)
end

fn book(balances :: Map<String, Int>, row :: Map<String, String>) -> Map<String, Int> do
  let cents = row.get("cents").to_int().unwrap()
  let guests = row.get("shared_by").split(";")
  let share = cents / guests.length()
  let odd = cents % guests.length()
  guests.enumerate().reduce(credit(balances, row.get("payer"), cents), fn (sums, (i, guest)) ->
    credit(sums, guest, if i < odd do
      -share - 1
    else
      -share
    end)
  end)
end

fn settle(balances :: Map<String, Int>, transfers :: List<List<String>>) -> List<List<String>> do
  let (debtor, debt) = balances.to_list().min_by(Tuple.second).unwrap()
  let (creditor, claim) = balances.to_list().max_by(Tuple.second).unwrap()
  if claim == 0 do
    return transfers
  end
  let cents = Math.min(-debt, claim)
  let rest = balances
    |> credit(debtor, cents)
    |> credit(creditor, -cents)
  settle(rest, transfers.append([debtor, creditor, cents.to_string()]))
end

pub fn run(size :: Int) -> String do
  let balances = Csv.rows(table(size)).unwrap().reduce(%{}, book)
  Csv.encode(["from", "to", "cents"] :: settle(balances, []))
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
