# A `receive` with a timeout continues to wait after main has returned.
actor number() do
  let got = receive do
    n -> n
    after 5 -> 99
  end
  println("${got + 0}")
  spawn(text)
end

actor text() do
  println(receive do
    s -> s
    after 5 -> "timeout"
  end)
end

actor quick() do
  println("${receive do
    n -> n
    after 3_600_000 -> 0
  end}")
  spawn(number)
end

fn main() do
  send(spawn(quick), 42)
end
