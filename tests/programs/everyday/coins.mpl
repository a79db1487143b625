# Count the ways to make change for an amount, passing a memo table through the recursion.
fn ways(0, _, known) = (1, known)
fn ways(_, [], known) = (0, known)
fn ways(amount, _, known) when amount < 0 = (0, known)
fn ways(amount, coins, known) do
  let key = (amount, coins.length())
  case Map.find(known, key) do
    Some(count) -> (count, known)
    None ->
      let (with_coin, known) = ways(amount - coins.head(), coins, known)
      let (without, known) = ways(amount, coins.tail(), known)
      (with_coin + without, Map.put(known, key, with_coin + without))
  end
end

pub fn run(size :: Int) -> Int do
  let (count, _) = ways(size, [200, 100, 50, 20, 10, 5, 2, 1], %{})
  count
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
