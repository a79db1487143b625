# Compare two CSV price lists, and write the changes as CSV.
struct Offer do
  title :: String
  cents :: Int
end

type Offers = Map<(String, String), Offer>

fn price_list(size :: Int, month :: Int) -> String do
  let lines = for n in 0..size when (n + month) % 17 != 0 do
    let cents = 100 + n * 7919 % 9000 + month * (n % 4) * 15
    "S${n % 6},A-${n / 6},\"Screw, ${n % 40} mm\",${cents}"
  end
  "supplier,article,title,cents\n" <> lines.join("\n")
end

fn read(text :: String) -> Offers do
  let entries = for row in Csv.rows(text).unwrap() do
    let offer = Offer {
      title: row.get("title"),
      cents: row.get("cents").to_int().unwrap()
    }
    ((row.get("supplier"), row.get("article")), offer)
  end
  Map.from_list(entries)
end

fn change(previous :: Offer?, current :: Offer?) -> List<String>? do
  case (previous, current) do
    (None, Some(new)) -> Some([new.title, "added", "${new.cents}"])
    (Some(old), None) -> Some([old.title, "dropped", ""])
    (Some(old), Some(new)) when old.cents != new.cents -> Some([
      new.title,
      "up ${(new.cents - old.cents) * 100 / old.cents}%",
      "${new.cents}"
    ])
    _ -> None
  end
end

pub fn run(size :: Int) -> String do
  let previous = read(price_list(size, 1))
  let current = read(price_list(size, 2))
  let keys = (previous.keys() ++ current.keys()).uniq().sort()
  let rows = keys.filter_map(fn key ->
    let (supplier, article) = key
    change(previous.find(key), current.find(key))
      .map(fn fields -> [supplier, article] ++ fields end)
  end)
  Csv.encode(["supplier", "article", "title", "change", "cents"] :: rows)
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
