# Numbers also have a `format` method, and Int and DateTime share one runtime class.
fn show(t) = t.format("%H:%M")

fn main() do
  println(show(DateTime.new(2024, 1, 2).unwrap()))
end
