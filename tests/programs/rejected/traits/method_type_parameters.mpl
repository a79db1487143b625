interface Sink do
  fn write(self, text :: String) -> Self
end

interface Render<T> do
  fn render<S>(self, sink :: S) -> S where S: Sink
  fn sorted(self) -> List<T> where T: Ord
end

interface Twice do
  fn twice<A, A>(self, a :: A) -> A
end

impl Render<Int> for Bool do
  fn render(self, sink) = if sink < sink do sink else sink.write("") end
  fn sorted(self) = [1]
end

fn to_number<R>(value :: R) -> Int where R: Render<Int> = value.render(1)

fn main() = ()
