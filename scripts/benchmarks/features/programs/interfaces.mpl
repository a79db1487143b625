# Price parcels and letters through an interface, in generic functions.
interface Shipment do
  fn grams(self) -> Int
  fn postage(self) -> Int do
    120 + self.grams() / 50 * 15
  end
end

struct Letter do
  sheets :: Int
end

struct Parcel do
  weight :: Int
  fragile :: Bool
end

impl Shipment for Letter do
  fn grams(self) = 8 + self.sheets * 5
end

impl Shipment for Parcel do
  fn grams(self) = self.weight + 200
  fn postage(self) = if self.fragile do
    900
  else
    450 + self.grams() / 100
  end
end

fn bill<T>(items :: List<T>) -> Int where T: Shipment do
  items.map(fn item -> item.postage() end).sum()
end

fn heavy<T>(items :: List<T>, limit :: Int) -> Int where T: Shipment do
  items.count(fn item -> item.grams() > limit end)
end

fn largest<T>(items :: List<T>, first :: T) -> T where T: Ord do
  items.reduce(first, fn best, item ->
    if item > best do
      item
    else
      best
    end
  end)
end

fn run(n :: Int) -> String do
  let letters = (0..n).map(fn i -> Letter { sheets: i % 30 } end)
  let parcels = (0..n).map(fn i ->
    Parcel {
      weight: i * 37 % 5000,
      fragile: i % 9 == 0
    }
  end)
  let top = largest(parcels.map(Shipment.grams), 0)
  "${bill(letters) + bill(parcels)} ${heavy(letters, 100) + heavy(parcels, 2000)} ${top}"
end

fn main() = println(run(Env.args().head().to_int().unwrap()))
