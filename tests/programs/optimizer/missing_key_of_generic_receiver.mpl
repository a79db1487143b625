# The result must not depend on whether the function is specialized for maps.
fn specialized(table, key) = table.get(key)

fn generic(table, key) = table.get(key)

pub fn next(table, key) = table.get(key) + 1

fn main() do
  println("${specialized(%{"a" => 1}, "b")} ${next(%{"a" => 1}, "b")} ${next([4], 0)}")
  println("${generic(%{"a" => 1}, "b")} ${generic(%{1 => true}, 2)} ${generic(["x"], 0)}")
end
