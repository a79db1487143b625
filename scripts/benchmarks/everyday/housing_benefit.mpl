# Interpret housing benefit formulas for a set of households, before and after a reform.
type Formula do
  Amount(Int)
  Fact(String)
  Total(List<Formula>)
  Least(List<Formula>)
  Excess(Formula, Formula)
  Scaled(value :: Formula, factor :: Int, per :: Int)
  IfAny(Formula, Formula, Formula)
end

type Facts = Map<String, Int>

fn rules(taper :: Int, per_child :: Int) -> List<(String, Formula)> do
  [
    ("people", Total([Fact("adults"), Fact("children")])),
    ("rent cap", Total([Amount(380), Scaled(Fact("people"), 95, 1)])),
    ("needs", Total([Scaled(Fact("adults"), 420, 1), Scaled(Fact("children"), per_child, 1)])),
    ("disregard", IfAny(Fact("children"), Amount(160), Amount(60))),
    ("income", Total([Excess(Fact("wages"), Fact("disregard")), Fact("pension")])),
    ("own share", Scaled(Excess(Fact("income"), Fact("needs")), taper, 100)),
    ("award", Excess(Least([Fact("rent"), Fact("rent cap")]), Fact("own share"))),
    ("paid", IfAny(Excess(Fact("savings"), Amount(16000)), Amount(0), Fact("award")))
  ]
end

fn evaluate(formula :: Formula, facts :: Facts) -> Int do
  case formula do
    Amount(value) -> value
    Fact(name) -> facts.get(name)
    Total(parts) -> parts.map(fn part -> evaluate(part, facts) end).sum()
    Least(parts) -> parts.map(fn part -> evaluate(part, facts) end).min().unwrap()
    Excess(value, limit) -> Math.max(0, evaluate(value, facts) - evaluate(limit, facts))
    Scaled(value, factor, per) -> evaluate(value, facts) * factor / per
    IfAny(test, then, otherwise) -> if evaluate(test, facts) > 0 do
      evaluate(then, facts)
    else
      evaluate(otherwise, facts)
    end
  end
end

fn assess(law :: List<(String, Formula)>, household :: Facts) -> Int do
  law
    .reduce(household, fn (facts, (name, formula)) -> facts.put(name, evaluate(formula, facts)) end)
    .get("paid")
end

fn household(n :: Int) -> Facts do
  let retired = n % 5 == 0
  %{
    "adults" => 1 + n % 2,
    "children" => if retired do
      0
    else
      n * n % 7 % 4
    end,
    "wages" => if retired do
      0
    else
      n * 613 % 2900
    end,
    "pension" => if retired do
      700 + n * 37 % 900
    else
      0
    end,
    "savings" => n * 7919 % 19000,
    "rent" => 420 + n * 53 % 600
  }
end

pub fn run(size :: Int) -> String do
  let households = (0..size).map(household)
  let (old_law, new_law) = (rules(65, 290), rules(55, 230))
  let before = households.map(fn facts -> assess(old_law, facts) end)
  let after_reform = households.map(fn facts -> assess(new_law, facts) end)
  let changes = for (old, new) in before.zip(after_reform) do
    new - old
  end
  let gain = changes.count(fn change -> change > 0 end)
  let lose = changes.count(fn change -> change < 0 end)
  "from ${before.sum()} to ${after_reform.sum()} a month: ${gain} gain, ${lose} lose"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
