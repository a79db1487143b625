# Concatenating two Json values gives a String, also in a generic function.
fn cat(a, b) = a <> b

fn main() do
  let first = json { a: 1 }
  let second = json { b: 2 }
  println(Json.encode(first <> second))
  println(Json.encode(cat(first, second)))
  println(json { text: cat(first, "!") })
end
