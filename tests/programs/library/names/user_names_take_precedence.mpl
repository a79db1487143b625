# User-defined methods, fields and variants shadow standard library names.
type Mode do
  Log
  Url
  Supervisor
  Fixed
end deriving(Display)

struct Poem do
  text :: String
end

interface Written do
  fn lines(self) -> Int
  fn words(self) -> Int
end

impl Written for Poem do
  fn lines(self) = 3
  fn words(self) = 7
end

impl Written for Int do
  fn lines(self) = self
  fn words(self) = 1
end

impl Written for String do
  fn lines(self) = 100
  fn words(self) = 200
end

struct Drum do
  repeat :: Fun(Int) -> Int
end

struct Shelf do
  get_or :: Fun(Int, Int) -> Int
end

fn stocked(s) = s.get_or(1, 2)

fn twice(x) = x.lines() * 2

fn beat(d) = d.repeat(4)

fn back(x) = x.reverse()

fn main() do
  println(Log.to_string())
  println("${Url}")
  let words = fn x -> x.words() end
  println(
    "${words(Poem { text: "a" })} ${words(5)} ${words("a")} ${twice(Poem { text: "a" })} ${twice(5)}"
  )
  println("${"a b".words()} ${String.words("a b")}")
  println("${beat(Drum { repeat: fn n -> n + 1 end })}")
  println("${back("abc")} ${back([1, 2])}")
  println("${Supervisor.to_string()} ${stocked(Shelf { get_or: fn a, b -> a + b end })}")
end
