# Correct a CSV of grain weighbridge tickets for moisture and dirt, and compute farm payments.
from Payments import settle
from Sample import ticket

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
