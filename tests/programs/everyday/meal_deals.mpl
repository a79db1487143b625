# Find the cheapest combination of meal deals for each order, with memoization.
# Amounts are the quantities of burgers, fries, drinks and ice creams.
let prices = [590, 320, 260, 240]

struct Deal do
  name :: String
  amounts :: List<Int>
  cents :: Int
end

type Bill = (Int, List<String>)

type Memo = Map<List<Int>, Bill>

let deals = [
  Deal {
    name: "classic",
    amounts: [1, 1, 1, 0],
    cents: 990
  },
  Deal {
    name: "double",
    amounts: [2, 1, 0, 0],
    cents: 1290
  },
  Deal {
    name: "sweet",
    amounts: [0, 0, 1, 1],
    cents: 410
  },
  Deal {
    name: "kids",
    amounts: [0, 1, 1, 1],
    cents: 660
  },
  Deal {
    name: "family",
    amounts: [4, 3, 4, 2],
    cents: 3690
  }
]

fn order(n :: Int) -> List<Int> do
  let guests = 3 + n / 12
  [1 + n * 7 % guests, n * n % guests, 1 + n * 5 / 3 % guests, n / 2 % 4]
end

fn full_price(wanted :: List<Int>) -> Int = wanted
  .zip(prices)
  .map(fn ((amount, price)) -> amount * price end)
  .sum()

fn cheapest(wanted :: List<Int>, memo :: Memo) -> (Bill, Memo) do
  case memo.find(wanted) do
    Some(bill) -> (bill, memo)
    None ->
      let (best, memo) = deals.reduce(((full_price(wanted), []), memo), fn ((best, memo), deal) ->
        let rest = wanted.zip(deal.amounts).map(fn ((amount, given)) -> amount - given end)
        if rest.any(fn amount -> amount < 0 end) do
          (best, memo)
        else
          let ((cents, used), memo) = cheapest(rest, memo)
          if cents + deal.cents < Tuple.first(best) do
            ((cents + deal.cents, deal.name :: used), memo)
          else
            (best, memo)
          end
        end
      end)
      (best, memo.put(wanted, best))
  end
end

pub fn run(size :: Int) -> String do
  let (lines, _) = (0..size).map(order).reduce(([], %{}), fn ((lines, memo), wanted) ->
    let ((cents, used), memo) = cheapest(wanted, memo)
    let counts = for {name, count} in used.frequencies() do
      "${count} ${name}"
    end
    (lines.append("${cents} instead of ${full_price(wanted)}: ${counts.join(", ")}"), memo)
  end)
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
