# Capitalize the allergens in a bakery's ingredient lists, and check claims such as "vegan".
from Notices import notice
from Recipes import description

pub fn run(size :: Int) -> String do
  let notices = (0..size).map(description).map(notice)
  let counts = notices.flat_map(fn n -> n.groups end).frequencies()
  let totals = for (group, count) in counts.to_list().sort() do
    "${group}: ${count}"
  end
  let wrong = for n in notices when not n.false_claims.is_empty() do
    "${n.name} is not ${n.false_claims.join(" or ")}"
  end
  let shown = notices.take(6).map(fn n -> n.text end)
  (shown ++ totals ++ wrong.take(6)).append("${wrong.length()} wrongly named").join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
