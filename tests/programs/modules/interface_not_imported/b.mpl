interface Show do
  fn show(self) -> String
end

impl Show for String do
  fn show(self) = "B"
end

pub fn describe() = "${"abc".length()} ${"abc".show()}"
