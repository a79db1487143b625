# The result must not depend on whether the function is used only with maps.
fn only_maps(table, key) = table.get(key)

fn generic(table, key) = table.get(key)

pub fn next(table, key) = table.get(key) + 1

fn main() do
  println("${only_maps(%{"a" => 1}, "b")} ${next(%{"a" => 1}, "b")} ${next([4], 0)}")
  println("${generic(%{"a" => 1}, "b")} ${generic(%{1 => true}, 2)} ${generic(["x"], 0)}")
end
