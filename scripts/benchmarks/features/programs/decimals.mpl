# Compute prices with tax in decimal arithmetic.
fn run(n :: Int) -> String do
  let rate = "0.19".to_decimal().unwrap()
  let total = (0..n).reduce(Decimal.from(0), fn sum, i ->
    let net = "${i % 300}.99".to_decimal().unwrap() * Decimal.from(i % 5 + 1)
    if net > rate do
      sum + net + (net * rate).round(2)
    else
      sum
    end
  end)
  total.format(2)
end

fn main() = println(run(Env.args().head().to_int().unwrap()))
