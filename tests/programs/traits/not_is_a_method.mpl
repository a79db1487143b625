# The Not trait has a method named `not`. The operators themselves still apply only to Bool.

struct Switch do
  on :: Bool
end

impl Not for Switch do
  fn not(self) -> Bool do
    not self.on
  end
end

fn main() do
  let off = Switch { on: false }
  println("${true.not()} ${off.not()} ${Not.not(off)} ${not off.not()}")
  println("${List.map([true, false], fn b -> b.not() end)}")
end
