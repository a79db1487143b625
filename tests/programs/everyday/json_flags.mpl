# Read feature flags and users from JSON, and write each user's enabled flags as JSON.
struct Flag do
  name :: String
  percent :: Int
  plan :: String?
  countries :: List<String>
end deriving(Json)

struct User do
  id :: Int
  plan :: String
  country :: String
end deriving(Json)

fn flags_text() -> String do
  let plans = ["null", "\"pro\"", "null", "\"team\""]
  let regions = ["[]", "[\"DE\", \"FR\"]", "[\"US\", \"JP\", \"DE\"]"]
  let texts = for n in 0..12 do
    let audience = "\"plan\": ${plans.get(n % 4)}, \"countries\": ${regions.get(n % 3)}"
    "{\"name\": \"feature-${n}\", \"percent\": ${30 + n * 6}, ${audience}}"
  end
  "[${texts.join(", ")}]"
end

fn users_text(size :: Int) -> String do
  let plans = ["free", "pro", "team"]
  let countries = ["DE", "US", "FR", "JP", "BR"]
  let texts = for n in 0..size do
    "{\"id\": ${n}, \"plan\": \"${plans.get(n % 3)}\", \"country\": \"${countries.get(n % 5)}\"}"
  end
  "[${texts.join(", ")}]"
end

fn bucket(flag :: Flag, user :: User) -> Int do
  "${flag.name}/${user.id}".codes().reduce(0, fn hash, code -> (hash * 31 + code) % 10007 end) % 100
end

fn enabled(flag :: Flag, user :: User) -> Bool do
  let right_plan = flag.plan.is_none() or flag.plan == Some(user.plan)
  let right_country = flag.countries.is_empty() or flag.countries.contains(user.country)
  right_plan and right_country and bucket(flag, user) < flag.percent
end

pub fn run(size :: Int) -> String do
  let flags :: List<Flag> = Json.decode(flags_text()).unwrap()
  let users :: List<User> = Json.decode(users_text(size)).unwrap()
  let granted = for user in users do
    let names = for flag in flags when enabled(flag, user) do
      flag.name
    end
    ("user-${user.id}", names)
  end
  Json.encode(Map.from_list(granted))
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
