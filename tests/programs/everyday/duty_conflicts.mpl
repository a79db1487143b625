# Audit access rights for separation-of-duties conflicts and unused rights.
let roles = %{
  "buyer" => [("enter", "order"), ("enter", "supplier"), ("read", "invoice")],
  "clerk" => [("enter", "invoice"), ("enter", "payment"), ("read", "order")],
  "manager" => [("approve", "order"), ("approve", "invoice"), ("read", "payment")],
  "treasurer" => [("approve", "payment"), ("approve", "supplier")],
  "auditor" => [("read", "order"), ("read", "invoice"), ("read", "payment")]
}

let role_names = roles.keys()

let companies = ["north", "south", "holding"]

type Grant = (String, String, String)

type Right = (String, String)

fn grants(n :: Int) -> List<Grant> do
  for k in 0..1 + n % 4 do
    ("user${n}", companies.get((n + k * k / 2) % 3), role_names.get((n * n / 5 + k * 2) % 5))
  end
end

fn held_rights(granted :: List<Grant>) -> Map<(String, String), Set<Right>> do
  granted.reduce(%{}, fn (held, (user, company, role)) ->
    let rights = Set.from_list(roles.get(role))
    Map.update(held, (user, company), rights, fn others -> Set.union(others, rights) end)
  end)
end

fn activity(granted :: List<Grant>) -> Set<(String, String, Right)> do
  let events = for (n, (user, company, role)) in granted.enumerate() do
    roles.get(role).take(n % 5).map(fn right -> (user, company, right) end)
  end
  Set.from_list(events.flatten())
end

fn tally(title :: String, findings :: List<(String, String)>) -> List<String> do
  for ((company, what), count) in findings.frequencies().to_list().sort() do
    "${title} in ${company}, ${what}: ${count}"
  end
end

pub fn run(size :: Int) -> String do
  let granted = (0..size).to_list().flat_map(grants)
  let held = held_rights(granted).to_list()
  let used = activity(granted)
  let conflicts = for ((_, company), rights) in held do
    for (action, thing) in rights when action == "enter" and rights.contains(("approve", thing)) do
      (company, thing)
    end
  end
  let idle = for ((user, company), rights) in held do
    for (action, thing) in rights when not used.contains((user, company, (action, thing))) do
      (company, action)
    end
  end
  (tally("conflicts", conflicts.flatten()) ++ tally("unused", idle.flatten())).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
