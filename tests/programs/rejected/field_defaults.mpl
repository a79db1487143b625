let language = "en"

fn one() = 1

struct Profile<T> do
  variable :: String = language
  called :: List<Int> = [one()]
  quotient :: Int = 1 / 0
  text :: String = "${1}"
  closure :: Fun() -> Int = fn () -> 1 end
  mistyped :: Int = "1"
  narrowed :: T = 0
end

struct Even do
  next :: Odd? = Some(Odd {})
end

struct Odd do
  next :: Even = Even {}
end

struct Note do
  text :: String?
end

fn main() = println("${Note {}}")

struct Converter<T, U> do
  convert :: Fun(T) -> U? = Some
end
