# Validate orders through several functions that return results.
fn positive(n :: Int) -> Int ! String = if n > 0 do
  Ok(n)
else
  Err("not positive")
end

fn below(n :: Int, limit :: Int) -> Int ! String = if n < limit do
  Ok(n)
else
  Err("too large")
end

fn total(count :: Int, price :: Int) -> Int ! String do
  let count = below(positive(count)?, 95)?
  let price = positive(price)?
  Ok(below(count * price, 40000)? + 5)
end

fn run(n :: Int) -> String do
  let sum = (0..n).reduce(0, fn sum, i ->
    case total(i % 97, i % 431) do
      Ok(cents) -> sum + cents
      Err(reason) -> sum + reason.length()
    end
  end)
  "${sum}"
end

fn main() = println(run(Env.args().head().to_int().unwrap()))
