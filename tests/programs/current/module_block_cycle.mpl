module Hen do
  import Egg
end

module Egg do
  import Hen
end

module Loop do
  import Loop
end

fn main() do
  println("ready")
end
