# Sum great-circle distances.
fn distance(a :: Float, b :: Float, c :: Float, d :: Float) -> Float do
  let h = Math.pow(Math.sin((c - a) / 2.0), 2.0)
    + Math.cos(a) * Math.cos(c) * Math.pow(Math.sin((d - b) / 2.0), 2.0)
  12742.0 * Math.asin(Math.min(1.0, Math.sqrt(h)))
end

fn run(n :: Int) -> String do
  let total = (0..n).reduce(0.0, fn sum, i ->
    let t = i.to_float() / n.to_float()
    sum + Math.abs(distance(t, 0.2, 0.5, t * 2.0))
  end)
  total.format(1)
end

fn main() = println(run(Env.args().head().to_int().unwrap()))
