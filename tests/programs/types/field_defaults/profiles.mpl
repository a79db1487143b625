pub type Plan do
  Free
  Paid(Int)
end deriving(Json, Eq, Debug)

pub struct Profile do
  language :: String = "en"
  name :: String
  tags :: List<String> = []
  seen :: List<Int> = [1, 2]
  timeout :: Int = 30 * 1000
  big :: Int = 9223372036854775807 + 2
  low :: Float = -1.5
  plan :: Plan = Paid(3)
  nick :: String? = Some("x")
  limits :: Limits = Limits {}
end deriving(Json, Eq, Debug)

struct Limits do
  by_day :: Map<String, Int> = %{"mon" => 1}
end deriving(Json, Eq, Debug)

pub struct Bag<T> do
  items :: Set<T> = Set.new()
  last :: T? = None
  kind :: Atom = :bag
  price :: Decimal = Decimal.from(0)
  data :: Bytes = String.to_bytes("")
  pair :: (Int, Range) = (1, 2..3)
  q :: Queue<T> = Queue.new()
  r :: Regex = ~r/a/
end
