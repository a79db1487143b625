# Correct a CSV of grain weighbridge tickets for moisture and dirt, and compute farm payments.
struct Terms do
  moisture :: Float
  price :: Float
end

struct Load do
  farm :: String
  crop :: String
  tonnes :: Float
  euros :: Float
end

let terms = %{
  "wheat" => Terms {
    moisture: 14.5,
    price: 221.5
  },
  "barley" => Terms {
    moisture: 14.0,
    price: 187.25
  },
  "rapeseed" => Terms {
    moisture: 9.0,
    price: 468.0
  }
}

let farms = [
  "Oak Hill",
  "Marsh End",
  "\"Dale; Upper\"",
  "Long Acre",
  "Mill Farm",
  "Two Elms",
  "Westfield"
]

let drying_fee = 3.8

fn ticket(n :: Int) -> String do
  let crop = ["wheat", "barley", "wheat", "rapeseed", "wheat"].get(n % 5)
  let tare = if n % 53 == 0 do
    ""
  else
    "${7200 + n * 37 % 2100}"
  end
  let moisture = "${8 + n * n % 13},${n % 10}"
  "${n};${farms.get(n % 7)};${crop};${21000 + n * 613 % 17000};${tare};${moisture};${n % 4},${n * 7 % 10}"
end

fn figure(row :: Map<String, String>, column :: String) -> Float ! String do
  row.get(column).replace(",", ".").to_float().ok_or("ticket ${row.get("ticket")} has no ${column}")
end

fn settle(row :: Map<String, String>) -> Load ! String do
  let agreed = terms.get(row.get("crop"))
  let net = (figure(row, "gross")? - figure(row, "tare")?) / 1000.0
  let clean = net * (1.0 - figure(row, "dirt")? / 100.0)
  let excess = Math.max(0.0, figure(row, "moisture")? - agreed.moisture)
  let dry = clean * (1.0 - excess / (100.0 - agreed.moisture))
  Ok(Load {
    farm: row.get("farm"),
    crop: row.get("crop"),
    tonnes: dry,
    euros: dry * agreed.price - net * excess * drying_fee
  })
end

pub fn run(size :: Int) -> String do
  let table = ("ticket;farm;crop;gross;tare;moisture;dirt" :: (0..size).map(ticket)).join("\n")
  let results = Csv.rows(table, ";").unwrap().map(settle)
  let accounts = results.filter_map(Result.ok).group_by(fn load -> (load.farm, load.crop) end)
  let rows = for (farm, crop) in accounts.keys().sort() do
    let loads = accounts.get((farm, crop))
    let tonnes = loads.map(fn load -> load.tonnes end).sum()
    let euros = loads.map(fn load -> load.euros end).sum()
    [farm, crop, "${loads.length()}", tonnes.format(2), euros.format(2)]
  end
  let statement = Csv.encode(["farm", "crop", "loads", "tonnes", "euros"] :: rows)
  "${statement}${results.count(Result.is_err)} tickets are incomplete"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
