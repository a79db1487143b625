# Summarize a combat log: each player's damage, critical hits, best spell and best 10 seconds.
let players = ["Aldric", "Brenna", "Corvin", "Dagny", "Elowen", "Fenris"]

let spells = ["Fire Bolt", "Frost Lance", "Backstab", "Whirlwind", "Smite"]

let foes = ["Cave Troll", "Bone Dragon", "Goblin"]

let hit_pattern = ~r/^\[(\d+):(\d+)\] (\w+)'s (.+) (hits|crits) .+ for (\d+)$/

struct Hit do
  second :: Int
  player :: String
  spell :: String
  critical :: Bool
  damage :: Int
end

fn log_line(n :: Int) -> String do
  let stamp = "[${n / 180}:${"${n / 3 % 60}".pad_start(2, "0")}]"
  let attack = "${players.get((n + n / 7) % 6)}'s ${spells.get(n * n % 13 % 5)}"
  let foe = foes.get(n / 50 % 3)
  let damage = 80 + n * 53 % 170
  case n % 11 do
    0 -> "${stamp} ${attack} misses ${foe}"
    3 | 8 -> "${stamp} ${attack} crits ${foe} for ${damage * 2}"
    _ -> "${stamp} ${attack} hits ${foe} for ${damage}"
  end
end

fn parse(line :: String) -> Hit? do
  let [_, minutes, seconds, player, spell, verb, damage] = Regex.captures(hit_pattern, line)?
  Some(Hit {
    second: minutes.to_int()? * 60 + seconds.to_int()?,
    player: player,
    spell: spell,
    critical: verb == "crits",
    damage: damage.to_int()?
  })
end

fn total(hits :: List<Hit>) -> Int = hits.map(fn hit -> hit.damage end).sum()

fn strongest(hits :: List<Hit>, key) do
  hits.group_by(key).map_values(total).to_list().max_by(fn ((_, damage)) -> damage end).unwrap()
end

fn summary(player :: String, hits :: List<Hit>) -> String do
  let critical = hits.count(fn hit -> hit.critical end) * 100 / hits.length()
  let (spell, _) = strongest(hits, fn hit -> hit.spell end)
  let (start, burst) = strongest(hits, fn hit -> hit.second / 10 * 10 end)
  "${player}: ${total(hits)} damage, ${critical}% critical, most by ${spell}, ${burst} from second ${start}"
end

pub fn run(size :: Int) -> String do
  let log = (0..size).map(log_line).join("\n")
  log.lines()
    |> List.filter_map(parse)
    |> List.group_by(fn hit -> hit.player end)
    |> Map.to_list
    |> List.sort_by(fn ((_, hits)) -> -total(hits) end)
    |> List.map(fn ((player, hits)) -> summary(player, hits) end)
    |> List.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
