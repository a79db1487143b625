# Decimal: exact arithmetic, string conversion, comparison, collections and JSON.
struct Item do
  name :: String
  price :: Decimal
  discount :: Decimal?
end deriving(Json, Eq, Ord, Display)

fn dec(text :: String) -> Decimal = text.to_decimal().expect("a number")

fn total(items :: List<Item>) -> Decimal do
  items.reduce(Decimal.from(0), fn sum, item -> sum + item.price end)
end

fn twice(x) = x + x

fn shown(x) = x.format(1)

fn main() do
  let a = dec("0.10")
  let b = dec("0.2")
  println("${a + b} ${a - b} ${a * b} ${-a} ${a + b == dec("0.3")} ${a < b} ${a >= b} ${a != b}")
  println("${dec("0.1") + dec("0.2")} ${twice(a)} ${twice(2)} ${compare(a, b)}")
  println(
    "${Decimal.div(Decimal.from(2), Decimal.from(3), 4)} ${a.round(1)} ${dec("1234567.005").format(2, ",")}"
  )
  println(
    "${shown(dec("2.25"))} ${shown(2.25)} ${dec("-7.9").to_int()} ${dec("99999999999999999999").to_int()} ${dec("2.50").to_float()}"
  )
  println(
    "${%{dec("1.50") => "a"}.get(dec("1.5"))} ${[dec("2"), dec("1.0")].sort()} ${Set.from_list([a, dec("0.1")]).size()}"
  )
  println(
    "${dec("1.50").hash() == dec("1.5").hash()} ${"1e5".to_decimal()} ${[a].contains(dec("0.1"))}"
  )
  let items = [
    Item {
      name: "tea",
      price: dec("4.50"),
      discount: None
    },
    Item {
      name: "cup",
      price: dec("12345678901234567890.05"),
      discount: Some(a)
    }
  ]
  println("${total(items)}")
  let text = Json.encode(items)
  println("${text}")
  println("${json { sum: total(items), one: a, all: [a, b] }}")
  println(
    "${Item.from_json("{\"name\": \"\\ud83d\\ude00\", \"price\": 0.10000000000000000000000001, \"discount\": 7}")}"
  )
  println(
    "${Item.from_json("{\"name\": \"x\", \"price\": \"1\"}")} ${Item.from_json("{\"name\": \"x\", \"price\": 1.5e3}")}"
  )
  let found :: Decimal? = Json.find("{\"rates\": [1, 0.12345678901234567890]}", "/rates/1")
  let all :: List<Decimal> ! String = Json.decode("[1, 2.50]")
  println("${found} ${all}")
  let big = (0..100)
    .map(fn n -> Decimal.from(n + 1) end)
    .reduce(Decimal.from(1), fn product, n -> product * n end)
  println("${big}")
  println("${Decimal.div(a, Decimal.from(0), 2)}")
end
