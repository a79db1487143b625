# Structs and variants as keys, in a program in which other keys call its own code.
type Shape do
  Dot
  Box(Int, (Int, String?))
end

struct Place do
  shape :: Shape
  floor :: Int?
  price :: Decimal
end

struct Word do
  text :: String
end deriving(Debug)

impl Eq for Word do
  fn eq(self, other :: Word) -> Bool = self.text.to_lower() == other.text.to_lower()
end

struct Label do
  word :: Word?
end

type Size do
  Exact(Int)
end

impl Hash for Size do
  fn hash(self) -> Int = 1
end

struct Shirt do
  size :: Size
end

struct Point do
  x :: Float?
end

struct Chain do
  next :: Chain?
end

fn chain(length :: Int) -> Chain do
  (0..length).reduce(Chain { next: None }, fn next, _ -> Chain { next: Some(next) } end)
end

fn has<K>(keys :: Set<K>, key :: K) -> Bool where K: Eq = keys.contains(key)

fn place(shape :: Shape, floor :: Int?, price :: String) -> Place do
  Place {
    shape: shape,
    floor: floor,
    price: price.to_decimal().unwrap()
  }
end

fn main() do
  let box = Box(1, (2, Some("a")))
  let places = Set.new()
    .add(place(box, Some(0), "1.0"))
    .add(place(box, Some(0), "1.00"))
    .add(place(box, None, "1"))
    .add(place(Box(1, (2, None)), None, "1"))
    .add(place(Dot, None, "1"))
  println(
    "${places.size()} ${has(places, place(Dot, None, "1.0"))} ${has(Set.new().add(box), box)}"
  )

  let labels = Set.new()
    .add(Label { word: None })
    .add(Label { word: Some(Word { text: "tea" }) })
    .add(Label { word: Some(Word { text: "TEA" }) })
  println("${labels.size()} ${has(labels, Label { word: Some(Word { text: "Tea" }) })}")

  let shirts = Set.new().add(Shirt { size: Exact(1) }).add(Shirt { size: Exact(2) })
  println("${shirts.size()} ${has(shirts, Shirt { size: Exact(2) })}")

  let nan = Point { x: Some(0.0 / 0.0) }
  println("${nan == nan} ${has(Set.new().add(Point { x: Some(0.0) }), Point { x: Some(-0.0) })}")
  println("${chain(50000) == chain(50000)} ${has(Set.new().add(chain(50000)), chain(50001))}")
end
