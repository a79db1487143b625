# Methods called on a generic receiver, instantiated with types that do not have them.
interface Sized do
  fn length(self) -> Int
end
interface Has<T> do
  fn first(self) -> T
end
struct Box do
  n :: Int
end
impl Has<Int> for Box do
  fn first(self) = self.n
end
impl Has<String> for Box do
  fn first(self) = "x"
end
fn f(w) = w.first()
fn g(w) = w.length() + "a".length()
fn h(x, y) = x.length(y)
fn main() do
  println("${f((1, 2))}")
  println("${f(Box { n: 1 })}")
  println("${g(5)}")
  println("${g(Box { n: 1 })}")
  println("${h("a", 1)}")
end
