# Rank high jumpers per group by best height, attempts at it and total failures, allowing ties.
from Jumpers import jumper
from Ranking import standings

pub fn run(size :: Int) -> String do
  let entries = (0..size).map(jumper).group_by(fn j -> j.group end)
  entries.keys().sort().flat_map(fn group -> group :: standings(entries.get(group)) end).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
