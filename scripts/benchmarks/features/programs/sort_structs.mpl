# Sort records by a string, by two keys and by a float.
struct Player do
  name :: String
  points :: Int
  time :: Float
end

fn run(n :: Int) -> String do
  let players = for i in 0..n do
    Player {
      name: "p${i * 7919 % n}",
      points: i * 31 % 1000,
      time: (i * 17 % 503).to_float()
    }
  end
  let by_name = players.sort_by(fn p -> p.name end)
  let ranked = players.sort_by(fn p -> (-p.points, p.time) end)
  let fastest = players.sort_by(fn p -> p.time end)
  "${by_name.last().name} ${ranked.head().name} ${fastest.last().name}"
end

fn main() = println(run(Env.args().head().to_int().unwrap()))
