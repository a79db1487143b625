# Find cows with a reduced yield, or salty milk from one teat, in a milking robot's log.
from Health import findings, mean_yield
from Milkings import parse
from Sample import log_line

pub fn run(size :: Int) -> String do
  let log = (0..size).map(log_line).join("\n")
  let milkings = log.lines().filter_map(parse)
  let by_cow = milkings.group_by(fn m -> m.cow end)
  let alerts = by_cow.keys().sort().flat_map(fn cow -> findings(cow, by_cow.get(cow)) end)
  ("${milkings.length()} milkings of ${mean_yield(milkings)} g" :: alerts).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
