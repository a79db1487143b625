# Find each field's most profitable crop rotation, where yield depends on the last two crops.
struct Crop do
  name :: String
  family :: String
  margin :: Int
end

struct Plan do
  profit :: Int
  sown :: List<String>
end

# The best plan for each pair of families that were grown in the last two years.
type Table = Map<(String, String), Plan>

fn crop(name, family, margin) = Crop {
  name: name,
  family: family,
  margin: margin
}

let crops = [
  crop("wheat", "cereal", 820),
  crop("barley", "cereal", 700),
  crop("rapeseed", "brassica", 900),
  crop("beans", "legume", 480),
  crop("potatoes", "root", 1150),
  crop("clover", "legume", 350)
]

let years = 10

fn expected(field :: Int, year :: Int, crop :: Crop) -> Int do
  crop.margin * (75 + (field * 31 + year * year * 7 + crop.margin) % 53) / 100
end

fn percent(before :: String, last :: String, family :: String) -> Int do
  if family == last do
    if family == "cereal" do
      80
    else
      40
    end
  else if family == before and family != "cereal" do
    65
  else if last == "legume" do
    125
  else
    100
  end
end

fn next_year(table :: Table, field :: Int, year :: Int) -> Table do
  let offers = crops.map(fn crop -> (crop, expected(field, year, crop)) end)
  table.to_list().reduce(%{}, fn (next, ((before, last), plan)) ->
    offers.reduce(next, fn (best, (crop, margin)) ->
      let profit = plan.profit + margin * percent(before, last, crop.family) / 100
      case best.find((last, crop.family)) do
        Some(known) when known.profit >= profit -> best
        _ -> best.put((last, crop.family), Plan {
          profit: profit,
          sown: plan.sown.append(crop.name)
        })
      end
    end)
  end)
end

fn best_plan(field :: Int) -> Plan do
  let start = %{
    ("cereal", crops.get(field % 6).family) => Plan {
      profit: 0,
      sown: []
    }
  }
  let table = Iter.reduce(0..years, start, fn (table, year) -> next_year(table, field, year) end)
  table.values().max_by(fn plan -> plan.profit end).unwrap()
end

pub fn run(size :: Int) -> String do
  let lines = for field in 0..size do
    let plan = best_plan(field)
    "field ${field}: ${plan.profit} a hectare from ${plan.sown.join(", ")}"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
