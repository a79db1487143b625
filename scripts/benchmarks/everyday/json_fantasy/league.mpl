# The players and teams of a week.
pub struct Player do
  name :: String
  position :: String
  minutes :: Int
  goals :: Int
  booked :: Bool
end deriving(Json)

pub struct Team do
  manager :: String
  captain :: String
  starters :: List<String>
  bench :: List<String>
end deriving(Json)

pub struct Week do
  players :: List<Player>
  teams :: List<Team>
end deriving(Json)
