# Match, capture and replace in the lines of a log.
fn weigh(line :: String) -> Int do
  case Regex.captures(~r/^(\S+) (\w+) (\/\S*) (\d+)/, line) do
    Some([_, _, _, path, status]) ->
      let api = if Regex.is_match(~r/\/api\/v\d+/, path) do
        1
      else
        0
      end
      Regex.replace(~r/\d+/, path, "N").length()
        + status.length()
        + api
        + Regex.find_all(~r/[a-z]+/, path).length()
    _ -> 0
  end
end

fn run(n :: Int) -> String = "${(0..n).map(fn i -> weigh("10.0.0.${i % 250} GET /api/v2/users/${i}/orders 200 curl") end).sum()}"

fn main() = println(run(Env.args().head().to_int().unwrap()))
