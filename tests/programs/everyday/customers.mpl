# Total customer purchases by country in a single pipeline.
struct Purchase do
  product :: String
  cents :: Int
end

struct Customer do
  name :: String
  country :: String
  purchases :: List<Purchase>
end

fn customers(size :: Int) -> List<Customer> do
  for n in 0..size do
    let purchases = for i in 0..n % 5 do
      Purchase {
        product: "product ${(n + i) * 7 % 30}",
        cents: (n + i) * 7919 % 2000
      }
    end
    let country = ["DE", "FR", "IT", "PL"].get(n * 7 % 4)
    Customer {
      name: "customer ${n}",
      country: country,
      purchases: purchases
    }
  end
end

pub fn run(size :: Int) -> String do
  let totals = customers(size)
    |> List.filter(fn customer -> customer.country != "PL" end)
    |> List.flat_map(fn customer -> customer.purchases end)
    |> List.filter(fn purchase -> purchase.cents >= 100 end)
    |> List.map(fn purchase -> (purchase.product, purchase.cents * 119 / 100) end)
    |> List.reduce(%{}, fn totals, (product, cents) ->
      Map.put(totals, product, Map.get_or(totals, product, 0) + cents)
    end)
  "${totals}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
