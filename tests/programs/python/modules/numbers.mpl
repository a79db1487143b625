# Python types and functions that other modules use.

@python("fractions.Fraction") pub type Fraction
@python("fractions.Fraction", :here) pub fn fraction(n :: Int, m :: Int) -> Fraction
@python("collections.deque") pub type Deque<T>
@python("collections.deque", :here) pub fn deque<T>(items :: List<T>) -> Deque<T>
@python("items.popleft()", :here) pub fn pop<T>(items :: Deque<T>) -> T

pub struct Share do
  owner :: String
  part :: Fraction
end deriving(Display)
