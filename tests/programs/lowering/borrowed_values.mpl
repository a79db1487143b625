# Updating a value borrowed from a map or tuple does not affect later reads of the original.
fn booked(calendar :: Map<Int, List<Int>>, room :: Int, hour :: Int) do
  let taken = calendar.get_or(room, [])
  if taken.contains(hour) do
    calendar
  else
    calendar.put(room, taken.append(hour))
  end
end

fn tried(calendar :: Map<Int, List<Int>>, room :: Int, hour :: Int) do
  let more = calendar.get_or(room, []).append(hour)
  if more.length() > 2 do
    calendar
  else
    calendar.put(room, more)
  end
end

fn skip(items :: List<Int>) -> List<Int> do
  case items do
    0 :: 0 :: rest -> skip(rest)
    0 :: rest -> skip(rest)
    _ -> items
  end
end

fn split(items :: List<Int>) -> (Int, List<Int>) = (items.length(), items)

fn shorter(items :: List<Int>) -> (Int, List<Int>) do
  let pair = split(items)
  case pair do
    (n, _ :: rest) ->
      let changed = 9 :: rest
      if n > 2 do
        (n, changed)
      else
        pair
      end
    _ -> pair
  end
end

fn main() do
  println("${[1, 2, 1, 3].reduce(%{}, fn all, hour -> booked(all, hour % 2, hour) end)}")
  println("${[1, 2, 3, 4].reduce(%{}, fn all, hour -> tried(all, 0, hour) end)}")
  let numbers = [0, 0, 0, 4, 5]
  let changed = 7 :: skip(numbers)
  println("${changed} ${numbers}")
  println("${shorter([1, 2])} ${shorter([1, 2, 3])}")
  let few = [1, 2]
  let longer = few.take(5).set(0, 8)
  println("${longer} ${few}")
end
