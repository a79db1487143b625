# Compare the tags of articles with set operations.
fn run(n :: Int) -> String do
  let tags = for i in 0..n do
    Set.from_list(for k in 1..9 do
      i * k % 40
    end)
  end
  let wanted = Set.from_list([1, 2, 3, 5, 8, 13, 21, 34])
  let scores = for own in tags do
    own.intersection(wanted).size() * 100 / own.union(wanted).size() + own.difference(wanted).size()
  end
  "${scores.sum()} ${tags.count(fn own -> own.is_subset(wanted) end)}"
end

fn main() = println(run(Env.args().head().to_int().unwrap()))
