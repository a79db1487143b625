# Generated code uses each of these names too.
struct tree do
  value :: Int
end deriving(Json)

service Ranking do
  fn init() = 1

  call Top() :: Int do |rank|
    (rank, rank)
  end

  terminate do |_rank|
    ()
  end
end

fn next_rank(rank :: Int) = rank + 1

fn sendable(text :: String) = text != ""

pub fn forward(pid, message) = send(pid, message)

pub fn renumbered(update_struct) = %{update_struct | value: 7}

actor sink() do
  receive do
    n -> println("${n + 1}")
  end
end

fn main() do
  println("${next_rank(Ranking.top(Ranking.start()))} ${sendable("a")}")
  println("${tree.from_json("{\"value\": 1}").map(renumbered)}")
  forward(spawn(sink), 4)
end
