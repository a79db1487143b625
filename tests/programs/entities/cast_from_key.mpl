# A cast to an entity waits until it is stored, so a key first releases the effects that it holds.

@entity service Ledger do
  fn init(_id :: Int) = 0

  cast Add(n :: Int) do |total|
    total + n
  end

  call Total() :: Int do |total|
    (total, total)
  end
end

@sharded service Counter do
  fn init(_id :: Int) = 0

  call Spread(parts :: Int) :: Int do |count|
    Counter.add(2, 1)
    Ledger.add(1, 10)
    Counter.add(2, 100)
    (count, 1 / parts)
  end

  cast Add(n :: Int) do |count|
    count + n
  end

  call Count() :: Int do |count|
    (count, count)
  end
end

fn main() do
  let _ = Service.attempt(fn -> Counter.spread(1, 0) end)
  println("${Counter.count(2)} ${Ledger.total(1)}")
end
