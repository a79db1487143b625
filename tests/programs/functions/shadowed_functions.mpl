# A parameter, local, field, keyword argument or overload that shares a function's name is not a
# reference to that function. `wrap` stays generic although `item` calls it.
fn wrap<T>(item :: T) -> List<T> = [item]

fn item() -> List<Int> = wrap(1)

fn twice(x) do
  let pair = (x, x)
  pair
end

fn pair(a) = twice(a + 1)

fn each(xs, f) do
  for value in xs do
    f(value)
  end
end

fn value(n) = each([n], fn x -> x + 1 end)

fn first(pairs) do
  case pairs do
    (head :: _) -> Some(head)
    _ -> None
  end
end

fn head(n) = first([n, 1])

fn show(x) = show(x, "")
fn show(x, mark) = "${x}${mark}"

fn use() = show(1, "!")

struct Named do
  label :: String
end

fn labelled(x, named) = (x, named.label)

fn label() = labelled(1, Named { label: "one" })

fn local(x) do
  fn helper(y) = (x, y)
  helper(x)
end

fn helper() = local(1)

fn options(x, settings) = (x, Map.get(settings, "depth"))

fn depth() = options(1, depth: 2)

actor keeper(kept) do
  println("${kept}")
end

fn kept() do
  spawn(keeper, 1)
  ()
end

interface Labelled do
  fn tag(self)
  fn marked(self, x)
end

struct Tagged do
  tag :: String
  mark :: Int
end

impl Labelled for Named do
  fn tag(self) = self.marked(1)
  fn marked(self, x) = (x, self.label)
end

fn tagged(x, of) = (x, of.mark)

fn main() do
  println("${wrap("a")} ${item()}")
  println("${twice("a")} ${pair(1)}")
  each(["x"], fn x -> println(x) end)
  value(1)
  println("${first(["a"])} ${head(2)}")
  println("${show("a")} ${show(true, "?")} ${use()}")
  println("${labelled("a", Named { label: "two" })} ${label()}")
  println("${local("a")} ${helper()}")
  println("${options("a", depth: 1)} ${depth()}")
  println("${tagged("a", Tagged { tag: "t", mark: 3 })} ${Named { label: "n" }.tag()}")

  fn inner(other) = (other, 0)
  fn other() = inner(1)
  println("${inner("a")} ${other()}")
  spawn(keeper, "a")
end
