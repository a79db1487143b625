# Price a CSV of streams by country and plan, and split royalties among writers from another.
let countries = ["US", "DE", "BR", "IN", "JP"]

let writers = [
  "\"Lane, Ada\"",
  "Ben Okoro",
  "\"Diaz, Cleo\"",
  "Dev Rao",
  "Eli Stone",
  "Fay Wu",
  "Gus Berg"
]

let splits = [[100], [50, 50], [60, 25, 15], [40, 30, 20, 10]]

# Cents per 1,000 streams by paying listeners. Free listeners earn a quarter of this rate.
let rates = %{"US" => 420, "DE" => 390, "BR" => 130, "IN" => 60, "JP" => 350}

fn credits_table(songs :: Int) -> String do
  let lines = for song in 0..songs do
    for (k, percent) in splits.get(song % 4).enumerate() do
      "S${song},${writers.get((song + k * 2) % 7)},${percent}"
    end
  end
  ("song,writer,percent" :: lines.flatten()).join("\n")
end

fn streams_table(size :: Int, songs :: Int) -> String do
  let lines = for n in 0..size do
    let plan = if n % 3 == 0 do
      "free"
    else
      "paid"
    end
    "S${n * 13 % (songs + 2)},${countries.get(n / 2 % 5)},${plan},${100 + n * n % 90_000}"
  end
  ("song,country,plan,streams" :: lines).join("\n")
end

fn earned(row :: Map<String, String>) -> Int do
  let cents = row.get("streams").to_int().unwrap() * rates.get(row.get("country")) / 1000
  if row.get("plan") == "free" do
    cents / 4
  else
    cents
  end
end

# The cents that are lost in rounding go to the writer who is named first.
fn shares(cents :: Int, credits :: List<Map<String, String>>) -> List<(String, Int)> do
  let parts = credits.map(fn row ->
    (row.get("writer"), cents * row.get("percent").to_int().unwrap() / 100)
  end)
  case parts do
    [] -> [("unclaimed", cents)]
    (first, _) :: others -> (first, cents - others.map(fn ((_, part)) -> part end).sum()) :: others
  end
end

fn totals(amounts :: List<(String, Int)>) -> Map<String, Int> do
  amounts.reduce(%{}, fn (sums, (name, cents)) ->
    sums.update(name, cents, fn sum -> sum + cents end)
  end)
end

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
