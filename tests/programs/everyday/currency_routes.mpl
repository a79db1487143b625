# Find the best route of up to five exchanges from one currency to every other.
let most_exchanges = 5

struct Offer do
  source :: String
  target :: String
  rate :: Float
  fee :: Float
end

fn code(n :: Int) -> String = String.from_codes([65 + n / 676 % 26, 65 + n / 26 % 26, 65 + n % 26])

fn worth(n :: Int) -> Float = 0.5 + (n * 37 % 90).to_float() / 20.0

fn offers_of(n :: Int, size :: Int) -> List<Offer> do
  for i in 1..9 do
    let other = (n * i + i * i * 7 + 1) % size
    let spread = 0.999 - ((n + i * 5) % 30).to_float() / 1000.0
    Offer {
      source: code(n),
      target: code(other),
      rate: worth(n) / worth(other) * spread,
      fee: (i % 3).to_float()
    }
  end
end

fn exchange_once(best :: Map<String, (Float, List<String>)>, offers :: List<Offer>) do
  offers.reduce(best, fn (better, offer) ->
    case best.find(offer.source) do
      Some((amount, route)) ->
        let bought = (amount - offer.fee) * offer.rate
        let (known, _) = better.get_or(offer.target, (0.0, []))
        if bought > known do
          better.put(offer.target, (bought, route.append(offer.target)))
        else
          better
        end
      None -> better
    end
  end)
end

pub fn run(size :: Int) -> String do
  let offers = (0..size).to_list().flat_map(fn n -> offers_of(n, size) end)
  let start = %{code(0) => (10_000.0, [code(0)])}
  let best = (0..most_exchanges)
    .to_list()
    .reduce(start, fn (best, _) -> exchange_once(best, offers) end)
  let lines = for currency in best.keys().sort() do
    let (amount, route) = best.get(currency)
    "${Math.floor(amount)} ${currency} by ${route.join("-")}"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
