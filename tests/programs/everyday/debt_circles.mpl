# Find cycles of debt between firms and cancel the amount common to each cycle.
type Debts = Map<Int, Map<Int, Int>>

fn invoices(firms :: Int) -> Debts do
  let rows = for firm in 0..firms do
    let region = firm / 20 * 20
    let owed = for k in 1..5 do
      ((region + (firm * 7 + k * k * 3) % 23) % firms, 100 + (firm * 53 + k * 171) % 900)
    end
    (firm, Map.from_list(owed).delete(firm))
  end
  Map.from_list(rows)
end

fn trail(reached_from :: Map<Int, Int>, firm :: Int, later :: List<Int>) -> List<Int> do
  case reached_from.find(firm) do
    Some(debtor) -> trail(reached_from, debtor, firm :: later)
    None -> firm :: later
  end
end

# Find the shortest cycle from a firm back to itself by breadth-first search.
fn circle(debts :: Debts, start :: Int, waiting :: Queue<Int>, reached_from :: Map<Int, Int>) -> List<Int>? do
  let (firm, rest) = waiting.try_pop()?
  let owed = debts.get(firm)
  if owed.has_key(start) do
    Some(trail(reached_from, firm, [start]))
  else
    let fresh = owed.keys().filter(fn creditor -> not reached_from.has_key(creditor) end)
    let reached = fresh.reduce(reached_from, fn known, creditor -> known.put(creditor, firm) end)
    circle(debts, start, fresh.reduce(rest, Queue.push), reached)
  end
end

fn cancel(debts :: Debts, firms :: List<Int>) -> Debts do
  let links = firms.zip(firms.tail())
  let amount = links
    .map(fn ((debtor, creditor)) -> debts.get(debtor).get(creditor) end)
    .min()
    .unwrap()
  links.reduce(debts, fn (debts, (debtor, creditor)) ->
    let owed = debts.get(debtor)
    case owed.get(creditor) - amount do
      0 -> debts.put(debtor, owed.delete(creditor))
      left -> debts.put(debtor, owed.put(creditor, left))
    end
  end)
end

fn clear(debts :: Debts, firm :: Int) -> Debts do
  case circle(debts, firm, Queue.new().push(firm), %{}) do
    Some(firms) -> clear(cancel(debts, firms), firm)
    None -> debts
  end
end

fn summary(debts :: Debts) -> String do
  let amounts = debts.values().flat_map(Map.values)
  "${amounts.length()} debts of ${amounts.sum()} in all"
end

pub fn run(size :: Int) -> String do
  let debts = invoices(size)
  "before: ${summary(debts)}\nafter: ${summary(debts.keys().reduce(debts, clear))}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
