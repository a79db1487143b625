interface Versioned do
  fn version() -> Int
  fn make(n :: Int) -> Self
  fn parse(text :: String) -> Self?

  fn label(prefix :: String) -> String do
    "${prefix}1"
  end
end

interface Unused do
  fn version() -> String
end

interface Empty do
  fn nothing() -> Self
  fn kind() -> String
end

struct Box do
  n :: Int
end

impl Versioned for Box do
  fn version() -> Int = 3

  fn make(n :: Int) -> Self = Box { n: n }

  fn parse(text :: String) -> Self? = String.to_int(text).map(make)
end

impl Empty for List do
  fn nothing() -> Self = []

  fn kind() -> String = "list"
end

let first = make(1)

fn size() = make(4).n

fn main() do
  println("${version()} ${Versioned.version()} ${label("v")} ${kind()}")
  println("${make(2)} ${make(2).n} ${size()} ${first.n} ${parse("7")}")
  println("${[5, 6].map(make)} ${8 |> make} ${nothing() == [1]}")
  let get = version
  println("${get() + 1}")
end
