# The `where` clause of a method selects among the impls of its interface.
interface Handles<E> do
  fn handle(self, event :: E) -> Int

  fn replay<C>(self, events :: C) -> Int where C: Iterable<E> do
    self.handle(List.collect(events).head())
  end
end

impl Handles<Int> for Bool do
  fn handle(self, event) = event
end

impl Handles<String> for Bool do
  fn handle(self, event) = String.length(event)
end

fn main() do
  println("${true.replay([7])} ${true.replay(["ab"])} ${Handles.replay(true, 3..5)}")
end
