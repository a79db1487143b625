# Price a CSV of streams by country and plan, and split royalties among writers from another.
from Royalties import earned, shares, totals
from Sample import credits_table, streams_table

pub fn run(size :: Int) -> String do
  let songs = size / 8 + 1
  let credits = Csv.rows(credits_table(songs)).unwrap().group_by(fn row -> row.get("song") end)
  let streams = Csv.rows(streams_table(size, songs)).unwrap()
  let income = totals(streams.map(fn row -> (row.get("song"), earned(row)) end))
  let due = totals(
    income.to_list().flat_map(fn ((song, cents)) -> shares(cents, credits.get_or(song, [])) end)
  )
  let rows = for (writer, cents) in due.to_list().sort() do
    [writer, "${cents / 100}.${"${cents % 100}".pad_start(2, "0")}"]
  end
  Csv.encode(["writer", "due"] :: rows)
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
