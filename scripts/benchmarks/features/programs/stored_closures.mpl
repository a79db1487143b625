# Apply pricing rules, which are closures in structs, in a program that has processes.
struct Rule do
  applies :: Fun(Int) -> Bool
  change :: Fun(Int) -> Int
end

fn discount(above :: Int, percent :: Int) -> Rule do
  Rule {
    applies: fn cents -> cents > above end,
    change: fn cents -> cents - cents * percent / 100 end
  }
end

fn price(rules :: List<Rule>, cents :: Int) -> Int do
  rules.reduce(cents, fn cents, rule ->
    if rule.applies(cents) do
      rule.change(cents)
    else
      cents
    end
  end)
end

fn run(n :: Int) -> String do
  # One rule waits, as a request to another process would. It applies to few prices.
  let audit = Rule {
    applies: fn cents -> cents == 777 end,
    change: fn cents ->
      Timer.sleep(0)
      cents
    end
  }
  let rules = [discount(5000, 10), discount(2000, 5), audit, discount(100, 1)]
  "${(0..n).map(fn i -> price(rules, i * 31 % 9000) end).sum()}"
end

fn main() = println(run(Env.args().head().to_int().unwrap()))
