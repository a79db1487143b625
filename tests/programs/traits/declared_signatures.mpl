# A complete signature holds within its own recursive group, also with bounds that the body adds.
interface Show do
  fn show(self) -> String
end

impl Show for Int do
  fn show(self) = "${self}"
end

impl Show for String do
  fn show(self) = self
end

impl Show for Option where T: Show do
  fn show(self) = self.map(Show.show).unwrap_or("-")
end

struct Index<K, V> do
  keys :: List<K>
  values :: List<V>
  limit :: Int?
end

fn commas(items) = items.map(fn item -> item.show() end).join(",")

impl Show for Index where K: Show, V: Show do
  fn show(self) = "${commas(self.keys)};${commas(self.values)};${self.limit.show()}"
end

fn encoded<T>(value :: T, depth :: Int) -> String do
  if depth > 0 do
    report(depth - 1) <> Json.encode([value])
  else
    Json.encode([value])
  end
end

fn report(depth) = encoded(json { a: 1 }, depth) <> encoded("{}", 0)

fn swapped<A, B>(a :: A, b :: B, n :: Int) -> String do
  if n == 0 do
    a.show()
  else
    swapped(b, a, n - 1)
  end
end

fn main() do
  println(Index {
    keys: [1],
    values: [Some("x")],
    limit: None
  }.show())
  println(report(1))
  println(swapped(1, "b", 1000001))
  fn local<T>(value :: T, depth :: Int) -> String do
    if depth == 0 do
      value.show()
    else
      local(Some(value), depth - 1) <> local(depth, 0)
    end
  end
  println(local("a", 2))
end
