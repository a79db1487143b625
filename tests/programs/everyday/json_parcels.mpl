# Read parcels from JSON, choose the cheapest eligible carrier, and write the labels as JSON.
struct Address do
  country :: String
  zip :: String
end deriving(Json)

struct Parcel do
  id :: Int
  to :: Address
  grams :: Int
  sides :: List<Int>
  insured :: Int?
end deriving(Json)

struct Label do
  parcel :: Int
  carrier :: String
  depot :: String
  cents :: Int
end deriving(Json)

fn carriers() = [("post", 5, 390, 90), ("swift", 20, 590, 45), ("cargo", 60, 1400, 10)]

fn document(size :: Int) -> String do
  let parcels = for n in 0..size do
    let country = ["DE", "FR", "DE", "NL", "PL"].get(n % 5)
    let address = "{\"country\": \"${country}\", \"zip\": \"${10000 + n * 7919 % 89999}\"}"
    let sides = "[${10 + n * 7 % 90}, ${10 + n * 11 % 70}, ${5 + n * 13 % 60}]"
    let insured = if n % 6 == 0 do
      ", \"insured\": ${n * 910 % 50000}"
    else
      ""
    end
    "{\"id\": ${n}, \"to\": ${address}, \"grams\": ${200 + n * 613 % 24000}, \"sides\": ${sides}${insured}}"
  end
  "[${parcels.join(", ")}]"
end

fn label(parcel :: Parcel) -> Label? do
  let [length, width, height] = parcel.sides
  let kilos = (Math.max(parcel.grams, length * width * height / 5) + 999) / 1000
  let offers = for (name, limit, base, per_kilo) in carriers() when kilos <= limit do
    (base + per_kilo * kilos, name)
  end
  let (cents, carrier) = offers.min()?
  let abroad = if parcel.to.country == "DE" do
    0
  else
    650
  end
  Some(Label {
    parcel: parcel.id,
    carrier: carrier,
    depot: "${parcel.to.country}-${parcel.to.zip.slice(0, 2)}",
    cents: cents + abroad + parcel.insured.unwrap_or(0) / 100
  })
end

pub fn run(size :: Int) -> String do
  let parcels :: List<Parcel> = Json.decode(document(size)).unwrap()
  Json.encode(parcels.filter_map(label).sort_by(fn l -> (l.carrier, l.depot, l.parcel) end))
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
