# Evaluate JSON requests against JSON access policies, where deny overrides allow.
let verbs = ["file:read", "file:write", "file:delete", "mail:send", "mail:read"]

struct Rule do
  role :: String
  effect :: String
  actions :: List<String>
  resource :: String
end deriving(Json)

struct Attempt do
  user :: String
  roles :: List<String>
  action :: String
  resource :: String
end deriving(Json)

fn rule_text(n :: Int) -> String do
  let effect = if n % 7 == 3 do
    "deny"
  else
    "allow"
  end
  let second = if n % 4 == 0 do
    "file:*"
  else
    verbs.get(n / 5 % 5)
  end
  let folder = ["*", "docs/*", "docs/*"].get(n % 3)
  "{\"role\": \"r${n % 8}\", \"effect\": \"${effect}\", \"actions\": [\"${verbs.get(n % 5)}\", \"${second}\"], \"resource\": \"team${n / 8 % 5}/${folder}\"}"
end

fn attempt_text(n :: Int) -> String do
  let folder = ["docs", "keys", "docs", "docs"].get(n % 4)
  "{\"user\": \"u${n % 29}\", \"roles\": [\"r${n % 29 % 8}\", \"r${n % 29 / 3}\"], \"action\": \"${verbs.get(n / 2 % 5)}\", \"resource\": \"team${n * n / 3 % 5}/${folder}/${n}.txt\"}"
end

fn fits(pattern :: String, name :: String) -> Bool do
  if pattern.ends_with("*") do
    name.starts_with(pattern.remove_suffix("*"))
  else
    pattern == name
  end
end

fn applies(rule :: Rule, attempt :: Attempt) -> Bool do
  fits(rule.resource, attempt.resource)
    and rule.actions.any(fn action -> fits(action, attempt.action) end)
end

fn verdict(by_role :: Map<String, List<Rule>>, attempt :: Attempt) -> String do
  let rules = attempt.roles.flat_map(fn role -> by_role.get_or(role, []) end)
  let effects = for rule in rules when applies(rule, attempt) do
    rule.effect
  end
  if effects.contains("deny") do
    "denied"
  else if effects.is_empty() do
    "no rule"
  else
    "allowed"
  end
end

pub fn run(size :: Int) -> String do
  let rules :: List<Rule> = Json.decode("[${(0..48).map(rule_text).join(",")}]").unwrap()
  let attempts :: List<Attempt> = Json.decode("[${(0..size).map(attempt_text).join(",")}]").unwrap()
  let by_role = rules.group_by(fn rule -> rule.role end)
  attempts
    |> List.group_by(fn attempt -> attempt.user end)
    |> Map.map_values(fn own ->
      own.map(fn attempt -> verdict(by_role, attempt) end).frequencies()
    end)
    |> Json.encode
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
