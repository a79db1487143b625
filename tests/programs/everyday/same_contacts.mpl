# Merge contacts that share an email address or phone number, using union-find.
struct Card do
  name :: String
  handles :: List<String>
end

fn card(n :: Int, size :: Int) -> Card do
  let mail = "User${n * 7 % (size * 2 / 3 + 1)}@Example.org"
  let phone = "555-${1000 + (n * n + n / 2) % (size * 3)}"
  let handles = case n % 3 do
    0 -> [mail.to_lower()]
    1 -> [mail, phone]
    _ -> [phone.replace("-", " "), mail]
  end
  Card {
    name: "Contact ${n}",
    handles: handles
  }
end

fn normal(handle :: String) -> String = handle.to_lower().replace("-", "").replace(" ", "")

fn root(parents :: List<Int>, id :: Int) -> Int do
  let parent = parents.get(id)
  if parent == id do
    id
  else
    root(parents, parent)
  end
end

fn unite(parents :: List<Int>, a :: Int, b :: Int) -> List<Int> do
  let (a, b) = (root(parents, a), root(parents, b))
  parents.set(Math.max(a, b), Math.min(a, b))
end

fn people(cards :: List<Card>) -> List<List<Card>> do
  let start = ((0..cards.length()).to_list(), %{})
  let (parents, _) = cards.enumerate().reduce(start, fn (state, (id, card)) ->
    card.handles.map(normal).reduce(state, fn ((parents, owners), handle) ->
      case owners.find(handle) do
        Some(owner) -> (unite(parents, owner, id), owners)
        None -> (parents, owners.put(handle, id))
      end
    end)
  end)
  let groups = (0..cards.length()).to_list().group_by(fn id -> root(parents, id) end)
  for ids in groups.values() do
    ids.map(fn id -> cards.get(id) end)
  end
end

pub fn run(size :: Int) -> String do
  let groups = people((0..size).map(fn n -> card(n, size) end))
  let lines = for group in groups when group.length() > 1 do
    let handles = group.flat_map(fn card -> card.handles end).map(normal).uniq().sort()
    "${group.head().name} (${group.length()} cards): ${handles.join(", ")}"
  end
  lines.append("${groups.length()} people").join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
