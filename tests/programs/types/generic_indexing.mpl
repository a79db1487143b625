# A parameter that is indexed accepts a list or a map.
fn at(items, key) = items[key]

fn first(items) = items[0]

fn cell(rows, row, column) = at(rows, row)[column]

fn total(items, a, b) = items[a] + items[b]

fn score(scores, name) = scores[name]

fn increment(counts, key) do
  let count = counts[key]
  counts.put(key, count + 1)
end

fn captured(items, key) do
  fn get(other) = items[other]
  get(key)
end

service Snapshot do
  fn init(items) = items

  call Read(key) do |items|
    (items, items[key])
  end
end

actor show(items, key) do
  println("${items[key]}")
end

fn main() do
  println("${at(["a", "b"], 1)} ${at(%{1 => "c"}, 1)} ${at(%{"k" => 1.5}, "k")}")
  println("${first([7])} ${first(%{0 => true})}")
  println("${cell([%{"x" => 1}], 0, "x")} ${cell(%{"x" => [2]}, "x", 0)}")
  println("${total([1, 2], 0, 1)} ${total(%{:a => 0.5}, :a, :a)}")
  println("${score(%{"a" => 1}, "a")} ${increment(%{"a" => 0}, "a")}")
  # A type that nothing else determines is a list.
  println("${first(Json.decode("[4]").unwrap()) + 1}")
  let head = fn items -> first(items) end
  println("${head([1])} ${head(["x"])}")
  let get = fn items, key -> items[key] end
  println("${get([1], 0)} ${get(%{:a => 0.5}, :a)} ${captured(%{"a" => 2}, "a")}")
  let list = Snapshot.start(["y"])
  let map = Snapshot.start(%{"a" => true})
  println("${Snapshot.read(list, 0)} ${Snapshot.read(map, "a")}")
  spawn(show, %{"a" => 3}, "a")
end
