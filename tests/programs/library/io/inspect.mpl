# `inspect` prints a value to standard error in the middle of a pipeline.
struct Point do
  x :: Int
  name :: String
end deriving(Debug)

struct Secret do
  text :: String
end deriving(Eq)

impl Debug for Secret do
  fn inspect(self) do
    println("asked")
    "Secret(${self.text.length()})"
  end
end

actor looker(boss :: Pid) do
  send(boss, IO.inspect(Secret { text: "among" }, "actor").text)
end

fn main() do
  let total = ["a", "bc"]
    |> List.map(String.length)
    |> IO.inspect()
    |> IO.inspect("lengths")
    |> List.reduce(0, fn sum, n -> sum + n end)
  println(
    "${total} ${IO.inspect(Point { x: 1, name: "p" }).x} ${IO.inspect(Secret { text: "abc" }).text}"
  )
  spawn(looker, self())
  receive do
    text -> println(text)
  end
end
