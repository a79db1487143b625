# No import names `Sized`, and the module of `Named` is not imported at all.
from Shapes import unit

struct Tile do
  side :: Int
end

impl Sized for Tile do
  fn area(self) -> Int = self.side * self.side
end

impl Named for Tile do
  fn name(self) -> String = "tile"
end

fn summary<T>(item :: T) -> String where T: Named, T: Sized do
  "${item.name()} ${item.area()}"
end

fn main() do
  println(summary(Tile { side: unit() + 1 }))
end
