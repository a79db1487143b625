# A sample week.
import League

let positions = ["keeper", "back", "back", "middle", "middle", "forward"]

pub fn week_text(size :: Int) -> String do
  let players = for n in 0..120 do
    Player {
      name: "p${n}",
      position: positions.get(n % 6),
      minutes: n * 5 % 7 * 15,
      goals: n * n % 11 / 4,
      booked: n % 9 == 0
    }
  end
  let teams = for n in 0..size do
    let squad = (0..15).map(fn k -> "p${(n * 17 + k * 7) % 120}" end)
    Team {
      manager: "m${n}",
      captain: squad.get(n % 11),
      starters: squad.take(11),
      bench: squad.drop(11)
    }
  end
  Json.encode(Week {
    players: players,
    teams: teams
  })
end
