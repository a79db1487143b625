import Shapes

struct Box<T> do
  item :: T
end deriving(Eq, Ord, Hash, Display, Debug, Json)

type Maybe<T> do
  Just(T)
  Nothing
end deriving(Eq, Ord, Hash, Display, Debug, Json)

type Count = Maybe<Int>

struct Rank do
  n :: Int
end deriving(Eq)

impl Ord for Rank do
  fn lt(self, other :: Rank) -> Bool = self.n > other.n
end

fn main() do
  let (a, b) = (Box { item: 1 }, Box { item: 2 })
  println(Box.to_json(a) <> " " <> b.to_json() <> " " <> Box.to_json(Box { item: json { k: 1 } }))
  println("${Box.eq(a, b)} ${Box.lt(a, b)} ${Box.compare(b, a)} ${Box.hash(a) == a.hash()}")
  println("${Box.to_string(a)} ${Box.inspect(a)} ${Box.from_json(Box.to_json(a)) == Ok(a)}")
  println(
    "${Maybe.eq(Just(1), Just(1))} ${Maybe.lt(Just(1), Nothing)} ${Count.eq(Nothing, Nothing)}"
  )
  println("${Maybe.to_json(Just(1))} ${Maybe.to_string(Just(1))} ${Maybe.inspect(Just(2))}")
  println(String.join([a, b].map(Box.to_json), " ") <> " " <> (a
    |> Box.to_string))
  println("${List.sort([b, a], Box.compare)} ${Rank.compare(Rank { n: 1 }, Rank { n: 2 })}")
  println("${Box.lt(Box { item: Rank { n: 1 } }, Box { item: Rank { n: 2 } })}")
  println(Shapes.Point.to_json(Shapes.Point { x: 3 }))
end
