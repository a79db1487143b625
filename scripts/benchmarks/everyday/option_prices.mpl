# Price stock options on a binomial lattice, with and without early exercise.
type Right do
  Call
  Put
end

struct Contract do
  right :: Right
  strike :: Float
  years :: Float
  volatility :: Float
end

let spot = 100.0

let interest = 0.04

let steps = 30

fn contract(n :: Int) -> Contract do
  Contract {
    right: if n % 3 == 0 do
      Call
    else
      Put
    end,
    strike: (85 + n * 5 % 35).to_float(),
    years: (1 + n % 8).to_float() / 4.0,
    volatility: (15 + n * 7 % 25).to_float() / 100.0
  }
end

fn payoff(contract :: Contract, price :: Float) -> Float do
  case contract.right do
    Call -> Math.max(price - contract.strike, 0.0)
    Put -> Math.max(contract.strike - price, 0.0)
  end
end

fn value(contract :: Contract, early :: Bool) -> Float do
  let interval = contract.years / steps.to_float()
  let up = Math.exp(contract.volatility * Math.sqrt(interval))
  let growth = Math.exp(interest * interval)
  let chance = (growth - 1.0 / up) / (up - 1.0 / up)
  let exercised = fn step, rises ->
    payoff(contract, spot * Math.pow(up, (2 * rises - step).to_float()))
  end
  let at_expiry = (0..steps + 1).map(fn rises -> exercised(steps, rises) end)
  let today = (0..steps).step(-1).reduce(at_expiry, fn later, step ->
    for rises in 0..step + 1 do
      let held = (chance * later.get(rises + 1) + (1.0 - chance) * later.get(rises)) / growth
      if early do
        Math.max(held, exercised(step, rises))
      else
        held
      end
    end
  end)
  today.head()
end

fn quote(contract :: Contract) -> String do
  let name = if contract.right == Call do
    "call"
  else
    "put"
  end
  let prices = "European ${value(contract, false).format(3)}, American ${value(contract, true).format(3)}"
  "${name} at ${contract.strike.format(0)} for ${contract.years.format(2)} years: ${prices}"
end

pub fn run(size :: Int) -> String = (0..size).map(contract).map(quote).join("\n")

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
