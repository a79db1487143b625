# Update structs in a map that is a field of a struct, with errors as results.
pub struct Account do
  owner :: String
  cents :: Int
  history :: List<Int>
end

pub struct Bank do
  accounts :: Map<Int, Account>
  count :: Int
end

pub fn deposit(bank :: Bank, id :: Int, cents :: Int) -> Bank ! String do
  let account = bank.accounts.find(id).ok_or("no such account")?
  let changed = %{account | cents: account.cents + cents, history: account.history.append(cents)}
  Ok(%{bank | accounts: bank.accounts.put(id, changed), count: bank.count + 1})
end

fn run(n :: Int) -> String do
  let accounts = Map.from_list(for id in 0..(n / 20) do
    (id, Account {
      owner: "o${id}",
      cents: 0,
      history: []
    })
  end)
  let bank = (0..n).reduce(
    Bank {
      accounts: accounts,
      count: 0
    },
    fn bank, i -> deposit(bank, i * 7 % (n / 20 + 3), i % 100).unwrap_or(bank) end
  )
  "${bank.count} ${bank.accounts.get(5).cents} ${bank.accounts.get(5).history.length()}"
end

fn main() = println(run(Env.args().head().to_int().unwrap()))
