# Payments for loads of grain.
struct Terms do
  moisture :: Float
  price :: Float
end

pub struct Load do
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

let drying_fee = 3.8

fn figure(row :: Map<String, String>, column :: String) -> Float ! String do
  row.get(column).replace(",", ".").to_float().ok_or("ticket ${row.get("ticket")} has no ${column}")
end

pub fn settle(row :: Map<String, String>) -> Load ! String do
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
