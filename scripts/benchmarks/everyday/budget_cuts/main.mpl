# Distribute a cut over a city's budget tree, sparing mandatory items, and list the worst hit.
from Budgets import cut, total
from Report import losses, outline
from Sample import make_budget

pub fn run(size :: Int) -> String do
  let budget = make_budget(2, size)
  let reduced = cut(budget, total(budget) * 8 / 100)
  let hardest = for (euros, path) in losses(budget, reduced, "").sort().reverse().take(8) do
    "${path} loses ${euros}"
  end
  ("saved ${total(budget) - total(reduced)}" :: outline(reduced, 0) ++ hardest).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
