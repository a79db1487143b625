struct Label do
  text :: String
  tags :: List<String>
  kind :: Atom
end

struct Pair<T> do
  left :: T
  right :: T
end

type Token do
  Word(String, Int)
  Eof
end

struct Shown do
  text :: String
end deriving(Display, Debug)

struct Secret do
  text :: String
end deriving(Eq)

impl Debug for Secret do
  fn inspect(self) -> String = "<\"${self.text.length()}\">"
end

struct Wrapped<T> do
  value :: T
end deriving(Eq)

impl Debug for Wrapped do
  fn inspect(self) -> String = "W:${self.value.inspect()}"
end

fn debug(x) = x.inspect()

fn main() do
  println("${["a, b"].inspect()} ${["a", "b"].inspect()} ${[""].inspect()}")
  println("q\" b\\ n\n t\t r\r z\0 é \${".inspect())
  println([["a\n"], []].inspect())
  println((Set.new().add("a").remove("a"), %{"a" => 1}.delete("a")).inspect())
  println(("a", 1, 2.0, true, ()).inspect())
  println(%{"k\"" => Some("v")}.inspect())
  println("${Set.from_list(["s"]).inspect()} ${Queue.new().push("q").inspect()}")
  let failed :: Result<Int, String> = Err("no")
  println(failed.inspect())
  println("${:ok.inspect()} ${[:ok].inspect()} ${(:ok, "ok").inspect()}")
  let label = Label {
    text: "hi",
    tags: ["x"],
    kind: :note
  }
  println("${label.inspect()} ${[label].inspect()}")
  println("${Word("w", 3).inspect()} ${Eof.inspect()} ${Pair { left: "l", right: "r" }.inspect()}")
  println("${Shown { text: "s" }.inspect()} ${[Shown { text: "s" }].inspect()}")
  # The text of an impl is neither quoted nor escaped.
  println(%{"pin" => [Secret { text: "1234" }]}.inspect())
  println([("a", Wrapped { value: "b" })].inspect())
  println("${debug("a")} ${debug(["a"])} ${debug(:a)}")
  # Interpolation does not quote.
  println("${label} ${Word("w", 3)} ${["a", "b"]} ${Some("v")} ${[Shown { text: "s" }]}")
  IO.inspect(["a\tb"], "tabs")
end
