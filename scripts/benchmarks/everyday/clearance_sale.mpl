# Find the markdown schedule that maximizes revenue from seasonal stock, with memoization.
struct Article do
  name :: String
  price :: Int
  stock :: Int
  appeal :: Int
end

# The revenue from a given week onward, and the discount in each of those weeks.
type Outcome = (Int, List<Int>)

type Memo = Map<(Int, Int, Int), Outcome>

let discounts = [0, 15, 30, 50]

let weeks = 10

fn article(n :: Int) -> Article do
  Article {
    name: "${["coat", "boots", "scarf", "jumper"].get(n % 4)} ${n}",
    price: 2000 + n * 1300 % 9000,
    stock: 50 + n * 17 % 45,
    appeal: 4 + n % 3
  }
end

fn demand(article :: Article, week :: Int, discount :: Int) -> Int do
  article.appeal * (2 * weeks - week) * (100 + discount * 4) / (200 * weeks)
end

# A lowered price never rises again. Leftover stock sells for a tenth of the price.
fn best(article :: Article, week :: Int, stock :: Int, step :: Int, memo :: Memo) -> (Outcome, Memo) do
  if week == weeks or stock == 0 do
    return ((stock * article.price / 10, []), memo)
  end
  case memo.find((week, stock, step)) do
    Some(known) -> (known, memo)
    None ->
      let (options, memo) = Iter.reduce(
        step..discounts.length(),
        ([], memo),
        fn ((options, memo), next) ->
          let discount = discounts.get(next)
          let sold = Math.min(stock, demand(article, week, discount))
          let ((later, plan), memo) = best(article, week + 1, stock - sold, next, memo)
          let takings = sold * article.price * (100 - discount) / 100 + later
          (options.append((takings, discount :: plan)), memo)
        end
      )
      let outcome = options.max_by(fn ((takings, _)) -> takings end).unwrap()
      (outcome, memo.put((week, stock, step), outcome))
  end
end

fn advice(article :: Article) -> String do
  let ((takings, plan), _) = best(article, 0, article.stock, 0, %{})
  "${article.name}: ${takings} with ${plan.map(fn discount -> "${discount}%" end).join(" ")}"
end

pub fn run(size :: Int) -> String = (0..size).map(article).map(advice).join("\n")

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
