# Sessions that keep 1 to 19 events each, and replace them in random order. `beam.exs` does the same.
# The arguments are the numbers of sessions, of batches, and of updates and documents in a batch.
# Prints the longest CPU time and wall-clock time between two wake-ups of a process, in ms, and the
# peak memory in kB.

@python("time.process_time_ns", :here) fn cpu_ns() -> Int
@python("time.monotonic_ns", :here) fn wall_ns() -> Int
@python("resource.getrusage(0).ru_maxrss", :here) fn peak_kb() -> Int
@python("scripts.benchmarks.pauses.library.cache", :here) fn cache(slot :: Int, size :: Int)

struct Event do
  at :: Int
  path :: String
end

fn events(at :: Int) = for i in 0..(1 + at * 7 % 19) do
  Event {
    at: at + i,
    path: "/items/${at + i}"
  }
end

actor session(recent :: List<Event>) do
  receive do
    at -> session(events(at + recent.length()))
  end
end

actor meter(cpu :: Int, wall :: Int, longest_cpu :: Int, longest_wall :: Int) do
  receive do
    :report -> println("[${longest_cpu / 1000000}, ${longest_wall / 1000000}, ${peak_kb()}]")
    after 1 ->
      let (c, w) = (cpu_ns(), wall_ns())
      meter(c, w, Math.max(longest_cpu, c - cpu), Math.max(longest_wall, w - wall))
  end
end

fn argument(from_end :: Int) -> Int = Env.args().reverse()[from_end].to_int().unwrap()

fn main() do
  let (count, batches, updates, documents) = (argument(3), argument(2), argument(1), argument(0))
  cache(0, 0)
  let watch = spawn(meter, cpu_ns(), wall_ns(), 0, 0)
  let sessions = for n in 0..count do
    if n % 100 == 0 do
      Timer.sleep(1)
    end
    spawn(session, events(n))
  end
  for batch in 0..batches do
    for _n in 0..updates do
      send(sessions[Random.int(0..count)], batch)
    end
    for _n in 0..documents do
      cache(Random.int(0..50), Random.int(1000..2000000))
    end
    Timer.sleep(1)
  end
  send(watch, :report)
end
