# Use shapes of several types through one interface.
interface Shape do
  fn area(self) -> Float
  fn name(self) -> String
  fn label(self) -> String do
    "${self.name()} of ${self.area().format(1)}"
  end
end

struct Rectangle do
  width :: Float
  height :: Float
end

struct Circle do
  radius :: Float
end

impl Shape for Rectangle do
  fn area(self) = self.width * self.height
  fn name(self) = if self.width == self.height do
    "square"
  else
    "rectangle"
  end
end

impl Shape for Circle do
  fn area(self) = Math.pi * self.radius * self.radius
  fn name(self) = "circle"
end

fn area<T>(shapes :: List<T>) -> Float where T: Shape do
  shapes.map(Shape.area).sum()
end

fn labels<T>(shapes :: List<T>) -> List<String> where T: Shape do
  for shape in shapes when shape.area() > 20.0 do
    shape.label()
  end
end

pub fn run(size :: Int) -> String do
  let rectangles = for n in 0..size do
    Rectangle {
      width: (n % 9 + 1).to_float(),
      height: (n * n % 7 + 1).to_float()
    }
  end
  let circles = for n in 0..size do
    Circle { radius: (n % 5 + 1).to_float() }
  end
  let total = (area(rectangles) + area(circles)).format(2)
  "${total} ${(labels(rectangles) ++ labels(circles)).join(", ")}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
