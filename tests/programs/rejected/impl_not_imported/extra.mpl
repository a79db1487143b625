interface Loud do
  fn shout(self) -> String
end

impl Loud for String do
  fn shout(self) = self.to_upper()
end
