# Compute digit sums and greatest common divisors of numbers from a list.
pub fn digit_sum(n :: Int, sum :: Int) -> Int do
  if n == 0 do
    sum
  else
    digit_sum(n / 10, sum + n % 10)
  end
end

pub fn gcd(a :: Int, b :: Int) -> Int = if b == 0 do
  a
else
  gcd(b, a % b)
end

fn run(n :: Int) -> String do
  let numbers = for i in 1..n do
    i * 7919 + 13
  end
  "${numbers.reduce(0, fn total, x -> total + digit_sum(x, 0) * gcd(x, 5040) end)}"
end

fn main() = println(run(Env.args().head().to_int().unwrap()))
