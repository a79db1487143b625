# Simulate round-robin CPU scheduling, and compare several time slice lengths.
let switch_cost = 1

struct Task do
  arrival :: Int
  work :: Int
  left :: Int
end

struct Stats do
  clock :: Int
  turns :: Int
  waits :: List<Int>
end

fn task(n :: Int) -> Task do
  let work = if n % 9 == 0 do
    60 + n % 50
  else
    2 + n * n % 13
  end
  Task {
    arrival: n * 20 + n * 7 % 19,
    work: work,
    left: work
  }
end

fn admit(coming :: List<Task>, ready :: Queue<Task>, clock :: Int) -> (List<Task>, Queue<Task>) do
  case coming do
    next :: rest when next.arrival <= clock -> admit(rest, ready.push(next), clock)
    _ -> (coming, ready)
  end
end

fn simulate(coming :: List<Task>, ready :: Queue<Task>, slice :: Int, stats :: Stats) -> Stats do
  case ready.try_pop() do
    None when coming.is_empty() -> stats
    None ->
      let clock = coming.head().arrival
      let (coming, ready) = admit(coming, ready, clock)
      simulate(coming, ready, slice, %{stats | clock: clock})
    Some((current, ready)) ->
      let used = Math.min(slice, current.left)
      let clock = stats.clock + used + switch_cost
      let (coming, ready) = admit(coming, ready, clock)
      let stats = %{stats | clock: clock, turns: stats.turns + 1}
      if used < current.left do
        simulate(coming, ready.push(%{current | left: current.left - used}), slice, stats)
      else
        let wait = clock - current.arrival - current.work
        simulate(coming, ready, slice, %{stats | waits: stats.waits.append(wait)})
      end
  end
end

pub fn run(size :: Int) -> String do
  let lines = for slice in [2, 5, 10, 40] do
    let stats = simulate((0..size).map(task), Queue.new(), slice, Stats {
      clock: 0,
      turns: 0,
      waits: []
    })
    let waits = "mean wait ${stats.waits.sum() / size}, longest ${stats.waits.max().unwrap()}"
    "slice ${slice}: done at ${stats.clock} after ${stats.turns} turns, ${waits}"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
