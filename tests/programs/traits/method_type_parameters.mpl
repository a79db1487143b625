# A method of an interface can declare type parameters, with bounds.
interface Sink do
  type Out
  fn write(self, text :: String) -> Self
  fn finish(self) -> Self.Out
end

struct Lines do
  items :: List<String>
end

impl Sink for Lines do
  type Out = List<String>
  fn write(self, text :: String) -> Lines = Lines { items: self.items ++ [text] }
  fn finish(self) -> List<String> = self.items
end

impl Sink for Int do
  type Out = Int
  fn write(self, text :: String) -> Int = self + String.length(text)
  fn finish(self) -> Int = self
end

interface Render do
  fn render<Target>(self, sink :: Target) -> Target where Target: Sink
  fn rendered<S>(self, sink :: S) -> S.Out where S: Sink do
    self.render(sink).finish()
  end
  fn largest<C>(self, items :: C) -> String where C: Iterable<Int>
  fn labelled(self, label :: L) -> String where L: Display
end

impl Render for Bool do
  fn render<W>(self, sink :: W) -> W where W: Sink = sink.write("${self}")
  fn largest(self, items) = "${for n in items do n end.max()}"
  fn labelled(self, label) = "${label}: ${self}"
end

impl Render for List where T: Render do
  fn render(self, sink) = List.reduce(self, sink.write("["), fn (s, x) -> x.render(s) end)
  fn largest(self, items) = self.map(fn x -> x.largest(items) end).join(",")
  fn labelled(self, label) = self.map(fn x -> x.labelled(label) end).join(",")
end

interface Loader do
  fn load<C, T>(self, items :: C) -> List<T> where C: Iterable<String>, T: Json
  fn labels<C>(self, items :: C) -> List<String> where C: Iterable, C.Item: Display
end

impl Loader for Unit do
  fn load(self, items) = for item in items do
    Json.decode(item).unwrap()
  end

  fn labels(self, items) = for item in items do
    item.to_string()
  end
end

fn loaded<L>(loader :: L) -> List<Float> where L: Loader = loader.load(loader.labels(1..3))

fn both<R>(value :: R) -> String where R: Render do
  "${value.rendered(Lines { items: [] })} ${value.rendered(0)} ${value.largest(1..4)}"
end

fn main() do
  println("${loaded(())}")
  println(both(true))
  println(both([[true], [false]]))
  println([true, false].labelled(1.5))
  println("${true.render(10)}")
end
