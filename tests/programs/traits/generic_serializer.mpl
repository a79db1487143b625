# Two interfaces whose generic methods call each other, for a recursive type.
interface Output do
  fn number(self, n :: Int) -> Self
  fn field<V>(self, name :: String, value :: V) -> Self where V: Serialize
end

interface Serialize do
  fn serialize<O>(self, out :: O) -> O where O: Output
end

struct Tree do
  value :: Int
  children :: List<Tree>
end

impl Serialize for Int do
  fn serialize(self, out) = out.number(self)
end

impl Serialize for List where T: Serialize do
  fn serialize(self, out) = List.reduce(self, out, fn (out, item) -> out.field("item", item) end)
end

impl Serialize for Tree do
  fn serialize(self, out) = out.field("value", self.value).field("children", self.children)
end

impl Output for String do
  fn number(self, n) = "${self}${n}"
  fn field(self, name, value) = value.serialize("${self} ${name}=(") <> ")"
end

impl Output for Float do
  fn number(self, n) = self + Int.to_float(n)
  fn field(self, name, value) = value.serialize(self)
end

fn both<S>(value :: S) where S: Serialize = "${value.serialize("")} ${value.serialize(0.5)}"

type Failure<E> do
  Fatal(E)
end

impl From<E> for Failure do
  fn from(error :: E) = Fatal(error)
end

fn wrap<T, E>(result :: T ! E) -> T ! Failure<E> = Ok(result?)

fn forward<T, E>(result :: T ! E) -> T ! Failure<E> = Ok(wrap(result)?)

fn convert<T, E, F>(result :: T ! E) -> T ! F where F: From<E> = Ok(result?)

fn encode<T>(value :: T) -> String where T: Json = Json.encode(value)

fn main() do
  println(both(Tree {
    value: 1,
    children: [
      Tree {
        value: 2,
        children: []
      }
    ]
  }))
  println(both([[3]]))
  println("${forward(String.to_int("x").ok_or("bad"))} ${encode([1])}")
  # The conversion of a type to itself takes priority over the generic impl.
  let same :: Int ! Failure<Int> = convert(wrap(Err(1)))
  println("${same}")
end
