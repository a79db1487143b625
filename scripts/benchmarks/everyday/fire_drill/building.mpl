# The rooms of a building.
pub struct Room do
  name :: String
  people :: Int
  doors :: List<Int>
end

let width = 14

pub fn make_rooms(size :: Int) -> List<Room> do
  let along = (1..size).filter(fn n -> n % width != 0 end).map(fn n -> (n - 1, n) end)
  let across = (width..size).filter(fn n -> n * 37 % 11 < 3 end).map(fn n -> (n - width, n) end)
  let doors = (along ++ across)
    |> List.flat_map(fn ((a, b)) -> [(a, b), (b, a)] end)
    |> List.group_by(Tuple.first)
  for n in 0..size do
    Room {
      name: "${n / width + 1}.${n % width + 1}",
      people: n * 7919 % 9,
      doors: doors.get_or(n, []).map(Tuple.second)
    }
  end
end
