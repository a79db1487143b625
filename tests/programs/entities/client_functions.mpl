@entity service Notes do
  fn init(number :: Int) = %{"number" => "${number}"}

  # These parameters have the names of options.
  call Put(id :: String, timeout :: String) :: Int do |notes|
    (Map.put(notes, id, timeout), Map.size(notes))
  end

  call Merge(more :: Map<String, String>) :: List<String> do |notes|
    let merged = Map.merge(notes, more)
    (merged, List.sort(Map.keys(merged)))
  end

  cast Start() do |notes|
    let _ = List.map([1, 2], fn n -> Total.add(n * Service.key()) end)
    report(100)
    notes
  end
end

@entity service Total do
  cast Add(n :: Int) do |total|
    total + n
  end

  call Get() :: Int do |total|
    (total, total)
  end
end

fn report(n :: Int) = Total.add(n)

let first = Notes.put(9, "a", "b", id: "first", timeout: 60000)

fn main() do
  let again = 9
    |> Notes.put("a", "b", timeout: :infinity, id: "first")
  println("${first} ${again} ${"c" |2> Notes.put(9, "d")}")
  println("${Notes.merge(3, id: "x")} ${Notes.merge(3, %{"y" => ""}, id: "z")}")
  let _ = List.map([3, 4], Notes.start)
  while Total.get() < 221 do
    Timer.sleep(1)
  end
  let (add, get) = (Total.add, Total.get)
  add(1000)
  10000
    |> Total.add
  println("${get()} ${Notes.keys(None, 1)} ${Some(3) |> Notes.keys(5)}")
  # The range analysis must not assume that a state is small.
  Total.add(9223372036854775807 - get())
  Total.add(1)
  println("${get()}")
end
