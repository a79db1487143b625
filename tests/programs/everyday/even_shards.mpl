# Split test files into shards that minimize the longest run time, by dynamic programming.
let machines = 6

let setup_seconds = 45

struct Cut do
  slowest :: Int
  start :: Int
end

fn duration(n :: Int) -> Int = if n % 11 == 4 do
  200 + n * 13 % 170
else
  5 + n * n % 61
end

fn running_totals(seconds :: List<Int>) -> List<Int> do
  seconds.reduce([0], fn totals, next -> totals.append(totals.last() + next) end)
end

# For each number of files, find the best start of the last shard with one more machine.
fn next_row(previous :: List<Cut>, totals :: List<Int>) -> List<Cut> do
  for stop in 0..totals.length() do
    let choices = for start in 0..stop + 1 do
      (Math.max(previous.get(start).slowest, totals.get(stop) - totals.get(start)), start)
    end
    let (slowest, start) = choices.min().unwrap()
    Cut {
      slowest: slowest,
      start: start
    }
  end
end

fn shards(rows :: List<List<Cut>>, stop :: Int) -> List<(Int, Int)> do
  case rows do
    [] -> []
    row :: fewer ->
      let start = row.get(stop).start
      shards(fewer, start).append((start, stop))
  end
end

pub fn run(size :: Int) -> String do
  let totals = running_totals((0..size).map(duration))
  let alone = totals.map(fn total ->
    Cut {
      slowest: total,
      start: 0
    }
  end)
  let rows = (1..machines)
    .to_list()
    .reduce([alone], fn rows, _ -> next_row(rows.head(), totals) :: rows end)
  let waits = for (k, row) in rows.reverse().enumerate() do
    "${k + 1} machines: ${setup_seconds + row.last().slowest} s"
  end
  let plan = for (start, stop) in shards(rows, size) do
    "files ${start + 1} to ${stop}: ${totals.get(stop) - totals.get(start)} s"
  end
  (waits ++ plan).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
