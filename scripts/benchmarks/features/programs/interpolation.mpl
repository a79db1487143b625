# Format invoice lines with integers, floats, booleans and padding.
fn line(i :: Int) -> String do
  let price = (i % 977).to_float() / 8.0
  "${i.to_string().pad_start(6, "0")} item-${i % 50} x${i % 7} ${price.format(2)} ${price + 0.0625} paid=${i % 3 == 0}"
end

fn run(n :: Int) -> String do
  let text = (0..n).map(line).join("\n")
  "${text.length()} ${text.slice(100, 130).replace("\n", "|")}"
end

fn main() = println(run(Env.args().head().to_int().unwrap()))
