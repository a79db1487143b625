# This module has neither the interface nor the type.
import Shapes.Shape

impl Shape for Int do
  fn area(self) = Int.to_float(self)
end
