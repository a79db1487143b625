# Build events of a sum type and dispatch on them.
type Event do
  Click(Int, Int)
  Key(String)
  Scroll(Int)
  Idle
end

fn event(i :: Int) -> Event do
  case i % 4 do
    0 -> Click(i % 100, i % 37)
    1 -> Key(if i % 3 == 0 do
      "q"
    else
      "a"
    end)
    2 -> Scroll(i % 9 - 4)
    _ -> Idle
  end
end

fn weight(e :: Event) -> Int do
  case e do
    Click(0, _) -> 1
    Click(x, y) when x > y -> x - y
    Click(_, y) -> y
    Key("q") -> 50
    Key(_) -> 2
    Scroll(by) -> by * 3
    Idle -> 0
  end
end

fn run(n :: Int) -> String = "${(0..n).map(event).map(weight).sum()}"

fn main() = println(run(Env.args().head().to_int().unwrap()))
