# A type argument that a derived codec uses as the key of a map must be a String.
struct Index<K, V> do
  entries :: Map<K, V>
end deriving(Json)

type Swap<A, B> do
  Keyed(Index<A, Int>)
  Swapped(Swap<B, A>)
end deriving(Json)

fn encoded(key) = Json.encode(Index { entries: %{key => 1} })

fn main() do
  println(encoded("a"))
  println(encoded(1))
  let index :: Index<Int, Int> = Json.decode("{}").unwrap()
  let swap :: Swap<String, Int> = Swap.from_json("{}").unwrap()
  let valid :: Swap<String, String> = Json.decode("{}").unwrap()
end
