# Process transfers between bank accounts, rejecting some of them.
struct Account do
  owner :: String
  balance :: Int
  transfers :: Int
end

type Accounts = Map<Int, Account>

type Transfer = (Int, Int, Int)

struct Bank do
  accounts :: Accounts
  refused :: List<String>
end

fn changed(account :: Account, cents :: Int) -> Account do
  %{account | balance: account.balance + cents, transfers: account.transfers + 1}
end

fn transfer(accounts :: Accounts, (from, to, cents) :: Transfer) -> Accounts ! String do
  let payer = accounts.find(from).ok_or("there is no account ${from}")?
  let payee = accounts.find(to).ok_or("there is no account ${to}")?
  if payer.balance < cents do
    Err("${payer.owner} has no ${cents}")
  else
    Ok(
      accounts
        |> Map.put(from, changed(payer, -cents))
        |> Map.put(to, changed(payee, cents))
    )
  end
end

fn book(bank :: Bank, order :: Transfer) -> Bank do
  case transfer(bank.accounts, order) do
    Ok(accounts) -> %{bank | accounts: accounts}
    Err(reason) -> %{bank | refused: bank.refused.append(reason)}
  end
end

pub fn run(size :: Int) -> String do
  let accounts = for n in 0..100 do
    (n, Account {
      owner: "Owner ${n}",
      balance: 5000,
      transfers: 0
    })
  end
  let orders = for n in 0..size do
    (n * 7 % 100, (n * 13 + 1) % 101, n * 7919 % 1000)
  end
  let bank = orders.reduce(
    Bank {
      accounts: Map.from_list(accounts),
      refused: []
    },
    book
  )
  let richest = bank.accounts.values().max_by(fn account -> account.balance end).unwrap()
  "${richest.owner}: ${richest.balance}; ${bank.refused.length()} refused, ${bank.refused.last()}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
