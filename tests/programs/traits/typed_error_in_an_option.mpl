# The key has no dictionary, and the impl needs one.
impl Display for Option where T: Default do
  fn to_string(self) = "option ${self.unwrap_or(T.default())}"
end

fn main() = println(Map.get(Map.new(), Some(1)))
