# Find each branch's fork point in a commit graph, and how far it is ahead of and behind trunk.
let branch_names = "trunk login search billing themes export upgrade docs hotfix metrics".words()

struct History do
  parents :: Map<Int, List<Int>>
  tips :: Map<String, Int>
end

fn commit(history :: History, id :: Int) -> History do
  let branch = branch_names.get(id * id / 7 % 17 % 10)
  let other = if branch == "trunk" do
    branch_names.get(1 + id % 6)
  else
    "trunk"
  end
  let tip = history.tips.get(branch)
  let parents = if id % 23 == 0 do
    [tip, history.tips.get(other)]
  else
    [tip]
  end
  History {
    parents: history.parents.put(id, parents),
    tips: history.tips.put(branch, id)
  }
end

fn ancestors(parents :: Map<Int, List<Int>>, waiting :: List<Int>, seen :: Set<Int>) -> Set<Int> do
  case waiting do
    [] -> seen
    id :: rest when seen.contains(id) -> ancestors(parents, rest, seen)
    id :: rest -> ancestors(parents, parents.get(id) ++ rest, seen.add(id))
  end
end

fn status(history :: History, trunk :: Set<Int>, branch :: String) -> String do
  let own = ancestors(history.parents, [history.tips.get(branch)], Set.new())
  let ahead = own.difference(trunk)
  let behind = trunk.difference(own)
  let fork = own.intersection(trunk).to_list().max().unwrap()
  let merges = ahead.to_list().count(fn id -> history.parents.get(id).length() > 1 end)
  if ahead.is_empty() do
    "${branch}: merged, can be deleted"
  else
    "${branch}: ${ahead.size()} ahead with ${merges} merges, ${behind.size()} behind, forked at ${fork}"
  end
end

pub fn run(size :: Int) -> String do
  let empty = History {
    parents: %{0 => []},
    tips: Map.from_list(branch_names.map(fn name -> (name, 0) end))
  }
  let history = (1..size).to_list().reduce(empty, commit)
  let trunk = ancestors(history.parents, [history.tips.get("trunk")], Set.new())
  branch_names.tail().map(fn branch -> status(history, trunk, branch) end).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
