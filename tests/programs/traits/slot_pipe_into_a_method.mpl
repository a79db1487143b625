# A pipe into a later argument of a qualified method selects the impl as a plain call does.
interface Handles<E> do
  fn handle(self, event :: E) -> String
end

struct Audit do
  id :: Int
end

impl Handles<String> for Audit do
  fn handle(self, event :: String) -> String = "text ${event}"
end

impl Handles<Int> for Audit do
  fn handle(self, event :: Int) -> String = "number ${event + 1}"
end

fn main() do
  let audit = Audit { id: 1 }
  println("a" |2> Handles.handle(audit))
  println(1 |2> Handles.handle(audit))
  println("b" |2> Audit.handle(audit))
  println(2 |2> Audit.handle(audit))
end
