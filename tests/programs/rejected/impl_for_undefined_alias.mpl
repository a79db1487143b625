type Flags = Missing<Bool>

impl Eq for Flags do
  fn eq(self, other) = true
end

fn main() = 1
