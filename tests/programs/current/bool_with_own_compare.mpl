interface Versus do
  fn compare(self, other :: Self) -> String
end

impl Versus for Bool do
  fn compare(self, other :: Bool) -> String = "${self} versus ${other}"
end

fn main() = println(true.compare(false))
