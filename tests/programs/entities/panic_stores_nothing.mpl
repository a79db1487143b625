# A handler that panics leaves neither its state nor its casts. The handlers use the kinds of update
# that the optimizer performs in place when it owns the value.
struct Stock do
  names :: List<String>
  counts :: Map<String, Int>
  groups :: Map<Int, List<Int>>
  seen :: Set<Int>
end deriving(Debug)

fn empty() = Stock {
  names: [],
  counts: Map.new(),
  groups: Map.new(),
  seen: Set.new()
}

fn fill(counts :: Map<String, Int>, n :: Int) -> Map<String, Int> do
  if n == 0 do
    counts
  else
    fill(Map.put(counts, "k${n}", Map.get_or(counts, "k${n}", 0) + 1), n - 1)
  end
end

fn grown(stock :: Stock, n :: Int) -> Stock do
  Stock {
    names: List.append(stock.names, "n${n}"),
    counts: fill(stock.counts, n),
    groups: Map.put(stock.groups, 0, List.append(Map.get_or(stock.groups, 0, []), n)),
    seen: List.reduce([n, n + 10], stock.seen, fn seen, item -> Set.add(seen, item) end)
  }
end

@entity service Shelf do
  fn init(_name :: String) = grown(empty(), 1)

  call Grow(n :: Int, fails :: Bool) :: Int do |stock|
    let next = grown(stock, n)
    Audit.note(n)
    if fails do
      panic("no room")
    end
    (next, List.length(next.names))
  end

  call Read() :: Stock do |stock|
    (stock, stock)
  end
end

@entity service Audit do
  fn init() -> List<Int> = []

  cast Note(n :: Int) do |notes|
    List.append(notes, n)
  end

  call Notes() :: List<Int> do |notes|
    (notes, notes)
  end
end

fn notes(count :: Int) -> List<Int> do
  let found = Audit.notes()
  if List.length(found) < count do
    notes(count)
  else
    found
  end
end

fn main() do
  println("${Shelf.grow("a", 2, false)}")
  let before = inspect(Shelf.read("a"))
  case Service.attempt(fn -> Shelf.grow("a", 3, true) end) do
    Err(Crashed(text)) -> println("${String.contains(text, "no room")}")
    other -> println("${other}")
  end
  # The reply is the state itself, so the caller must not update it in place either.
  println("${List.length(grown(Shelf.read("a"), 4).names)}")
  println("${inspect(Shelf.read("a")) == before}")
  println("${Shelf.grow("a", 5, false)}")
  println("${notes(2)} ${Shelf.read("a").names} ${Shelf.read("a").groups}")
end
