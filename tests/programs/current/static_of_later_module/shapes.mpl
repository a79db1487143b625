pub interface Made do
  fn make(n :: Int) -> Self
end

impl Made for Int do
  fn make(n :: Int) -> Self = n
end

# The only impl that this module sees must not decide the result type.
pub fn seven() = make(7)
