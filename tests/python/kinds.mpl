# Values of all kinds, for Python code.

pub struct Note do
  id :: Int
  text :: String?
  at :: DateTime
  class :: Atom
  tags :: Map<String, List<Int>>
end

pub struct Tree do
  children :: List<Tree>
end

pub struct Page do
  entries :: Map<String, Int>
end

service Book do
  fn init(entries :: Map<String, Int>) -> Map<String, Int> = entries

  call Page() :: Page do |entries|
    (entries, Page { entries: entries })
  end

  cast Write(name :: String, n :: Int) do |entries|
    Map.put(entries, name, n)
  end
end

let whom = "you"

pub fn greeting() -> String = "Hi, ${whom}"

pub fn moment(note :: Note) -> DateTime = note.at

pub fn find(n :: Int) -> Int? = if n > 0 do
  Some(n)
else
  None
end

pub fn counted(pairs :: List<(String, Int)>) -> Map<String, Int> = Map.from_list(pairs)

pub fn document(value :: Json) -> Json = value

pub fn first(values) = List.head(values)

pub fn adder(n :: Int) -> Fun(Int) -> Int = fn m -> m + n end

pub fn twice(f :: Fun(Int) -> Int, n :: Int) -> Int = f(f(n))

pub fn changed(n :: Int, by :: Option<Fun(Int) -> Int>, others :: List<Fun(Int) -> Int>) -> Int do
  let start = case by do
    Some(f) -> f(n)
    None -> n
  end
  List.reduce(others, start, fn sum, f -> f(sum) end)
end

pub fn half(x :: Float) -> Float = x / 2.0

pub fn int(x :: Float) -> Int = Float.to_int(x)

pub fn aio() -> Int = 1

pub fn called_later(f :: Fun(Int) -> Int, n :: Int) -> Int do
  Timer.sleep(1)
  f(n)
end

pub fn divider(n :: Int) -> Fun(Int) -> Int ! String = fn m ->
  if m == 0 do
    Err("by zero")
  else
    Ok(n / m)
  end
end

pub fn sleepers() -> List<Fun(Int) -> Int> = List.map([1, 2], fn factor ->
  fn ms ->
    Timer.sleep(ms)
    factor * ms
  end
end)

pub fn set(str :: String, id :: Int, set :: Set<String>) -> Set<String> = Set.add(
  set,
  "${str}${id}"
)

pub fn lambda(from :: Int) -> Int = from

pub fn sum(a :: Int) -> Int = a

pub fn sum(a :: Int, b :: Int) -> Int = a + b

pub fn divide(a :: Int, b :: Int) -> Int = a / b

pub fn divide_later(a :: Int, b :: Int) -> Int do
  Timer.sleep(1)
  a / b
end

@python("importlib.import_module('kinds').divide_later(4, 2)", :here) fn divide_by_python() -> Int

pub fn divided_here() -> Int do
  Timer.sleep(1)
  divide_by_python()
end

pub fn repriced(page :: Page, n :: Int) -> Page = if n == 0 do
  page
else
  repriced(%{page | entries: Map.put(page.entries, "n", n)}, n - 1)
end

pub struct Sample do
  outcome :: Result<Int, String>
  price :: Decimal
  done :: Option<()>
end

pub fn sample() -> Sample = Sample {
  outcome: Ok(1),
  price: Decimal.from(2),
  done: None
}

pub type Search do
  Leaf
  Node(Search, Int, Search)
end

fn inserted(tree :: Search, x :: Int) -> Search do
  case tree do
    Leaf -> Node(Leaf, x, Leaf)
    Node(left, y, right) when x < y -> Node(inserted(left, x), y, right)
    Node(left, y, right) -> Node(left, y, inserted(right, x))
  end
end

fn filled(tree :: Search, n :: Int) -> Search = if n == 0 do
  tree
else
  filled(inserted(tree, n), n - 1)
end

# The optimizer updates this tree in place.
pub fn search(n :: Int) -> Search = filled(Leaf, n)

@python("f", :here) fn in_place(f :: Fun(Int, List<String>, DateTime) -> Float?) -> Python

@python("f") fn in_thread(f :: Fun((Int, Atom), Page) -> ()) -> Python

pub fn callback_in_place() -> Python = in_place(fn _, _, _ -> Some(1.0) end)

pub fn callback_in_thread() -> Python = in_thread(fn _, _ -> () end)

pub fn queue() -> Queue<Int> = Queue.new()

fn main() do
  ()
end

pub struct Lookup do
  text :: String
  limit :: Int = 10
  tags :: List<String> = ["new"]
end

pub struct Window do
  title :: String = "untitled"
  width :: Int
end

pub fn limit(lookup :: Lookup) -> Int = lookup.limit
