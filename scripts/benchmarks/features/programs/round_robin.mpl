# Schedule tasks in turns with a queue, and keep a window of the latest waits.
struct Task do
  id :: Int
  left :: Int
end

fn remember(window :: Queue<Int>, clock :: Int) -> Queue<Int> do
  if window.size() < 100 do
    window.push(clock)
  else
    let (_, rest) = window.pop()
    rest.push(clock)
  end
end

fn schedule(ready :: Queue<Task>, window :: Queue<Int>, clock :: Int) -> (Int, Int) do
  case ready.try_pop() do
    None -> (clock, window.peek())
    Some((task, rest)) when task.left > 10 -> schedule(
      rest.push(%{task | left: task.left - 10}),
      window,
      clock + 10
    )
    Some((task, rest)) -> schedule(rest, remember(window, clock), clock + task.left)
  end
end

fn run(n :: Int) -> String do
  let ready = (0..n).reduce(Queue.new(), fn queue, id ->
    queue.push(Task {
      id: id,
      left: id * 13 % 90
    })
  end)
  let (clock, oldest) = schedule(ready, Queue.new(), 0)
  "${clock} ${oldest}"
end

fn main() = println(run(Env.args().head().to_int().unwrap()))
