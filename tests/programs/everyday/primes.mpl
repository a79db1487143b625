# Find primes by trial division, and find perfect numbers.
fn has_divisor(n, divisor) do
  if divisor * divisor > n do
    return false
  end
  n % divisor == 0 or has_divisor(n, divisor + 1)
end

fn is_prime(n :: Int) -> Bool = n > 1 and !has_divisor(n, 2)

fn is_perfect(n :: Int) -> Bool do
  let divisors = for d in 1..n / 2 + 1 when n % d == 0 do
    d
  end
  divisors.sum() == n
end

pub fn run(size :: Int) -> String do
  let primes = (0..size).filter(is_prime)
  let perfect = (1..size / 20).filter(is_perfect)
  "${primes.length()} primes, the last is ${primes.last()}; perfect: ${perfect}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
