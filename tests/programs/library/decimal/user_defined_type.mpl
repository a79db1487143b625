# A program may define its own type named `Decimal`.
struct Decimal do
  digits :: Int
end deriving(Eq, Ord, Display, Json)

type DateTime do
  Early
  Late(Int)
end deriving(Eq, Ord, Display, Json)

struct Bill do
  total :: Decimal
  at :: DateTime
end deriving(Json, Eq, Display)

fn main() do
  let a = Decimal { digits: 3 }
  let b = Decimal { digits: 4 }
  println("${a < b} ${a == b} ${a >= b} ${a != b} ${Json.encode(a)} ${json { x: a }}")
  println("${Early < Late(2)} ${Late(1) >= Late(2)} ${Json.encode(Late(2))}")
  println(
    "${Bill.from_json("{\"total\":{\"digits\":4}, \"at\": {\"tag\":\"Early\",\"fields\":[]}}")}"
  )
  println("${Json.encode([a])}")
end
