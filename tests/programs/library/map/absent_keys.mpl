# A missing key panics, and the exit reason names the key.
actor look() do
  let m = %{"k" => "v"}
  println(Map.get(m, "k"))
  println(Map.get(m, "lost"))
end

actor look_pair() do
  let m = %{(1, "a") => [1]}
  println("${m[(2, "b")]}")
end

fn main() do
  Process.monitor(spawn(look))
  receive do
    (:down, _, _, reason) -> println(reason)
  end
  Process.monitor(spawn(look_pair))
  receive do
    (:down, _, _, reason) -> println(reason)
  end
end
