import Checked
import Time.Span as Duration

struct U64 do
  high :: Int
end

type Encoding do
  Gzip
  BytesError(String)
end

interface Parse do
  fn parse(text :: String) -> Self
  fn multiply(self, factor :: Int) -> Int
  fn to_hex(self) -> String
end

impl Parse for U64 do
  fn parse(text :: String) -> U64 = U64 { high: text.length() }
  fn multiply(self, factor :: Int) -> Int = self.high * factor
  fn to_hex(self) -> String = "own hex"
end

service I128 do
  fn init() = 7
  call Add(n :: Int) :: Int do |total|
    (total + n, total + n)
  end
end

fn ask(counter :: Pid<I128>) = I128.add(counter, 1)

fn twice(value) = "${value.multiply(2)} ${value.to_hex()}"

# The library's methods of the same names must not affect the inferred types.
fn sum(a, b) = a.add(b).add(b)

fn is_less(a, b) = a.compare(b) == Less

fn first(items) = items.get(0)

fn main() do
  println("${Checked.add(1, 2)} ${Duration.seconds(3)}")
  println("${twice(U64.parse("abc"))} ${Gzip.inspect()} ${BytesError("a") == Gzip}")
  println(
    "${ask(I128.start())} ${sum(1, 2)} ${is_less("a", "b")} ${first([4])} ${first(%{0 => 5})}"
  )
end
