# Arguments: map, jobs, chunks or none (sequential); steps per item; item count; optionally `warm`.
# `warm` runs a warm-up batch first. Prints the time for the whole batch in microseconds.

fn spin(steps :: Int) -> Int = turn(steps, 7)

fn turn(0, found) = found
fn turn(left :: Int, found :: Int) = turn(left - 1, (found * 31 + left) % 1000003)

fn pieces(way :: String, steps :: Int, count :: Int) -> Int do
  let all = List.repeat(steps, count)
  case way do
    "map" -> Job.map(all, spin).length()
    "jobs" -> all
      .map(fn n -> Job.async(fn -> spin(n) end) end)
      .map(fn job -> Job.await(job) end)
      .length()
    "chunks" -> Job.map_chunks(all, fn part -> part.map(spin) end).unwrap().length()
    _ -> all.map(spin).length()
  end
end

fn main() do
  let given = Env.args()
  let steps = String.to_int(given.get(1)).unwrap()
  let count = String.to_int(given.get(2)).unwrap()
  if given.last() == "warm" do
    pieces(given.head(), 20000, 150)
  end
  let began = Timer.now_us()
  pieces(given.head(), steps, count)
  println("${Timer.now_us() - began}")
end
