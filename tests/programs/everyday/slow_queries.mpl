# Find the kinds of statement that take the most time in a database log.
struct Entry do
  user :: String
  millis :: Int
  shape :: String
end

fn statement(n :: Int) -> String do
  let table = ["orders", "users", "invoices", "events", "stock"].get(n / 3 % 5)
  case n % 4 do
    0 -> "SELECT * FROM ${table} WHERE id = ${n * 31}"
    1 -> "select name from ${table} where city = 'Town ${n % 70}' limit ${n % 20}"
    2 -> "UPDATE ${table} SET state = 'done' WHERE id = ${n}"
    _ -> "DELETE FROM ${table}  WHERE age > ${n % 365}"
  end
end

fn log(size :: Int) -> String do
  let lines = for n in 0..size do
    if n % 9 == 8 do
      "[${1000 + n}] checkpoint complete"
    else
      "[${1000 + n}] user=app${n % 7} duration: ${n * 7919 % 900} ms statement: ${statement(n)}"
    end
  end
  lines.join("\n")
end

fn shape(sql :: String) -> String do
  Regex.replace(~r/'[^']*'|[0-9]+/, sql, "?").to_lower().words().join(" ")
end

fn parse(line :: String) -> Entry? do
  case Regex.captures(~r/user=(\w+) duration: (\d+) ms statement: (.*)/, line)? do
    [_, user, millis, sql] -> Some(Entry {
      user: user,
      millis: millis.to_int()?,
      shape: shape(sql)
    })
    _ -> None
  end
end

fn total(entries :: List<Entry>) -> Int = entries.map(fn entry -> entry.millis end).sum()

fn describe((shape, entries) :: (String, List<Entry>)) -> String do
  let worst = entries.max_by(fn entry -> entry.millis end).unwrap()
  let users = entries.map(fn entry -> entry.user end).uniq().length()
  let counts = "${total(entries)} ms, ${entries.length()} calls, ${users} users"
  "${counts}, worst by ${worst.user}: ${shape}"
end

pub fn run(size :: Int) -> String do
  log(size).lines()
    |> List.filter_map(parse)
    |> List.group_by(fn entry -> entry.shape end)
    |> Map.to_list
    |> List.sort_by(fn ((shape, entries)) -> (-total(entries), shape) end)
    |> List.take(10)
    |> List.map(describe)
    |> List.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
