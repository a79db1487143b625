# Nothing imports this module, but its impls apply everywhere.
import Shapes.Shape

impl Shape for Int do
  fn area(self) = Int.to_float(self)
end
