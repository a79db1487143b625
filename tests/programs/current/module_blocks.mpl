# A block is a module with its own scope and imports. Its file imports it before or after it.
import Tax
from Shop.Prices import gross

## The rates of one country.
module Tax do
  from String import to_upper

  let standard = 19

  pub type Rate do
    Standard
    Reduced(Int)
  end

  pub struct Line do
    net :: Int
    rate :: Rate
  end

  pub type Cents = Int

  pub interface Taxed do
    fn tax(self) -> Int
  end

  impl Taxed for Line do
    fn tax(self) -> Int = self.net * percent(self.rate) / 100
  end

  fn label() -> String = "tax"

  pub fn title() -> String = to_upper(label())

  pub fn percent(Standard) = standard
  fn percent(Reduced(n)) = n

  pub fn twice<T>(value :: T) -> List<T> = [value, value]
end

pub module Shop.Prices do
  import Tax

  pub fn gross(line :: Line) -> Cents = line.net + line.tax()
end

module Till do
  service Counter do
    fn init(start :: Int) -> Int = start

    call Add(n :: Int) :: Int do |total|
      (total + n, total + n)
    end
  end

  actor greeter(parent :: Pid<String>) do
    receive do
      name -> send(parent, "hello ${name}")
    end
  end
end

module Empty do
end

# An import overrides the standard library's module, as that of a file does.
module Math do
  pub fn double(n :: Int) -> Int = n * 2
end

import Empty
import Math
import Shop.Prices as P
from Till import Counter, greeter

fn label() -> String = "main"

fn main() do
  println("${label()} ${Tax.title()}")
  println("${gross(Line { net: 100, rate: Standard })}")
  println("${P.gross(Tax.Line { net: 100, rate: Reduced(7) })}")
  println("${Tax.twice("a")} ${Math.double(4)}")
  println("${Counter.add(Counter.start(1), 2)}")
  send(spawn(greeter, self()), "Ada")
  receive do
    text -> println(text)
  end
end
