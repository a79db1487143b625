fn reduce_all([sum], _) = sum
fn reduce_all((b :: a :: rest), "+") = reduce_all(a + b :: rest, "+")
fn reduce_all((b :: a :: rest), "swap") = reduce_all(a :: b :: rest, "+")
fn reduce_all(_, _) = 0

fn without_repetitions(items) do
  items.reduce([], fn kept, item ->
    case kept do
      last :: _ when last == item -> kept
      _ -> item :: kept
    end
  end)
end

fn in_turns([], done) = done
fn in_turns(((name, left) :: rest), done) when left > 1 = in_turns(rest ++ [(name, left - 1)], done)
fn in_turns(((name, _) :: rest), done) = in_turns(rest, done.append(name))

fn reached(steps, queue, seen) do
  case Queue.try_pop(queue) do
    Some((place, rest)) ->
      let next = steps.get(place).filter(fn other -> !Set.contains(seen, other) end)
      reached(steps, next.reduce(rest, Queue.push), next.reduce(seen, Set.add))
    None -> seen
  end
end

fn main() do
  println("${in_turns([("a", 2), ("b", 1)], [])}")
  println("${reached(%{1 => [2], 2 => [1]}, Queue.new() |> Queue.push(1), Set.new())}")
  println("${reduce_all([1, 2, 3], "swap")} ${without_repetitions([1, 1, 2])}")
end

# The last argument needs a loop, which runs first.
pub fn reach(links :: Map<Int, List<Int>>, pending :: List<Int>, seen :: Set<Int>) -> Set<Int> do
  case pending do
    [] -> seen
    here :: rest ->
      let fresh = links.get(here).filter(fn next -> not seen.contains(next) end)
      reach(links, fresh ++ rest, fresh.reduce(seen, Set.add))
  end
end
