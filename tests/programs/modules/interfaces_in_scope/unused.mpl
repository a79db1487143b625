import Point

impl Display for Point do
  fn to_string(self) = "changed"
end
