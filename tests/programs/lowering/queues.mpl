# Queues and lists that loops update at both ends while they are shared.
fn levels(neighbours :: Map<Int, List<Int>>, queue, seen) do
  case Queue.try_pop(queue) do
    None -> seen
    Some((node, rest)) ->
      let fresh = neighbours.get(node).filter(fn next -> !seen.contains(next) end)
      levels(neighbours, fresh.reduce(rest, Queue.push), fresh.reduce(seen, List.append))
  end
end

fn round_robin([], _, done) = done
fn round_robin(((name, 0) :: rest), slice, done) = round_robin(rest, slice, done.append(name))
fn round_robin(((name, left) :: rest), slice, done) when left < slice do
  round_robin((name, 0) :: rest, slice, done)
end
fn round_robin(((name, left) :: rest), slice, done) do
  round_robin(rest ++ [(name, left - slice)], slice, done)
end

fn turned(items, 0) = items
fn turned(items, times) do
  let (first, rest) = Queue.pop(items)
  turned(Queue.push(rest, first + times), times - 1)
end

fn longest(words :: List<String>) -> List<String> do
  words.reduce([], fn kept, word ->
    if kept == [] or kept.last().length() < word.length() do
      kept.append(word)
    else
      kept
    end
  end)
end

fn main() do
  let neighbours = %{1 => [2, 3], 2 => [4], 3 => [4, 5], 4 => [1], 5 => [6], 6 => []}
  println("${levels(neighbours, Queue.new() |> Queue.push(1), [1])}")
  let jobs = [("a", 5), ("b", 2), ("c", 0), ("d", 9)]
  println("${round_robin(jobs, 2, [])} ${jobs.length()}")

  for size in [3, 300] do
    let queue = (1..size + 1).to_list().reduce(Queue.new(), Queue.push)
    let later = turned(queue, 4)
    println("${Queue.size(later)} ${Queue.peek(later)} ${Queue.peek(queue)} ${Queue.size(queue)}")
  end
  println("${longest(["a", "bc", "d", "efg"])} ${longest([])}")
  println("${turned(Queue.new(), 1)}")
end
