# The earnings of songs and writers.
# Cents per 1,000 streams by paying listeners. Free listeners earn a quarter of this rate.
let rates = %{"US" => 420, "DE" => 390, "BR" => 130, "IN" => 60, "JP" => 350}

pub fn earned(row :: Map<String, String>) -> Int do
  let cents = row.get("streams").to_int().unwrap() * rates.get(row.get("country")) / 1000
  if row.get("plan") == "free" do
    cents / 4
  else
    cents
  end
end

# The cents that are lost in rounding go to the writer who is named first.
pub fn shares(cents :: Int, credits :: List<Map<String, String>>) -> List<(String, Int)> do
  let parts = credits.map(fn row ->
    (row.get("writer"), cents * row.get("percent").to_int().unwrap() / 100)
  end)
  case parts do
    [] -> [("unclaimed", cents)]
    (first, _) :: others -> (first, cents - others.map(fn ((_, part)) -> part end).sum()) :: others
  end
end

pub fn totals(amounts :: List<(String, Int)>) -> Map<String, Int> do
  amounts.reduce(%{}, fn (sums, (name, cents)) ->
    sums.update(name, cents, fn sum -> sum + cents end)
  end)
end
