import Currency
import Math
import Tax

pub module Tax do
  pub fn rate() -> Int = 19
end

# Other files still get the standard library's module.
module Math do
  pub fn percent(n :: Int, rate :: Int) -> Int = n * rate / 100
end

pub fn total(net :: Int) -> String = "${net + Math.percent(net, Tax.rate())} ${Currency.symbol()}"
