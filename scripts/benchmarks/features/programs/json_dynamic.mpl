# Parse a JSON response and read a few values by path.
fn run(n :: Int) -> String ! String do
  let days = (0..8).map(fn d -> "{\"day\": ${d}, \"max\": 21.5, \"sky\": \"clear\"}" end).join(", ")
  let values = for i in 0..n do
    let reply = Json.parse("{\"id\": ${i}, \"city\": {\"name\": \"Oslo\"}, \"days\": [${days}]}")?
    let id :: Int? = Json.find(reply, "/id")
    let name :: String? = Json.find(reply, "/city/name")
    let day :: Int? = Json.find(reply, "/days/5/day")
    id.unwrap() + name.unwrap().length() + day.unwrap()
  end
  Ok("${values.sum()}")
end

fn main() = println(run(Env.args().head().to_int().unwrap()).unwrap())
