pub interface Show do
  fn show(self) -> String
end

pub interface Handles<E> do
  fn handle(self, event :: E) -> String
end

pub struct Item do
  cents :: Int
end

pub fn item() = Item { cents: 1 }

pub fn shown(x) = Show.show(x)

pub fn notify(handler, event) = handler.handle(event)
