interface Sized do
  fn length(self) -> Int
  fn show(self) -> String
  fn shout(self) -> String
end

impl Sized for String do
  fn length(self) = 99
  fn show(self) = "A"
  fn shout(self) = self.to_upper()
end
