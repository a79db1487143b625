# A variant's string form includes its payload, for every kind of conversion and nesting.

type Shape do
  Dot
  Circle(Int)
  Label(text :: String, at :: (Int, Int))
  Group(List<Shape>)
end

type Tree<T> do
  Leaf
  Node(Tree<T>, T, Tree<T>)
end

type Secret do
  Key(String)
end deriving(Eq)

impl Debug for Secret do
  fn inspect(self) -> String do
    "Key(hidden)"
  end
end

type Money do
  Euro(Int)
end

impl Display for Money do
  fn to_string(self) -> String do
    case self do
      Euro(n) -> "${n} EUR"
    end
  end
end

struct Order do
  shape :: Shape
  price :: Money
end

fn main() do
  println("${Circle(1)} ${Label("a b", (1, 2))} ${Group([Dot, Circle(2)])}")
  println(
    Circle(1).inspect() <> " " <> Label("a b", (1, 2)).inspect() <> " " <> Group([Dot]).inspect()
  )
  println("${Node(Leaf, "x", Node(Leaf, "y", Leaf))} " <> Node(Leaf, 1, Leaf).inspect())
  println("${Some(Circle(1))} " <> Some(Circle(1)).inspect() <> " " <> Some("x").inspect())
  println("${Key("abc")} " <> Key("abc").inspect() <> " ${[Key("abc")]}")
  println("${Euro(3)} " <> Euro(3).inspect() <> " " <> Some(Euro(3)).inspect())
  println("${Order { shape: Circle(1), price: Euro(3) }}")
  println(Order {
    shape: Group([Circle(1)]),
    price: Euro(3)
  }.inspect())
end
