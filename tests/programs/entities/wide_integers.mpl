struct Ledger do
  balances :: Map<U64, I128>
  last_error :: BytesError?
end

@entity service Bank do
  fn init(_name :: String) = Ledger {
    balances: %{},
    last_error: None
  }

  call Book(account :: U64, amount :: I128) :: Ledger do |ledger|
    let last_error = case Bytes.write_u32_be(account) do
      Ok(_) -> ledger.last_error
      Err(error) -> Some(error)
    end
    let next = Ledger {
      balances: ledger.balances.put(account, amount),
      last_error
    }
    (next, next)
  end
end

fn main() do
  let amount = I128.parse("-170141183460469231731687303715884105728")?
  let _ = Bank.book("a", U64.parse("18446744073709551615")?, amount)
  let ledger = Bank.book("a", U64.parse("1")?, I128.parse("2")?)
  println("${ledger.balances} ${ledger.last_error}")
  Ok(())
end
