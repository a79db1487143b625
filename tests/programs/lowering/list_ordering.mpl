# Lists of primitive values compare lexicographically. A prefix is less than the longer list.
fn show(a :: List<Int>, b :: List<Int>) = println("${a < b} ${a <= b} ${a > b} ${a >= b}")

fn main() do
  show([1, 2], [1, 10])
  show([1, 2, 0].drop(1), [2, 0])
  show([1, 2, 0], [1, 2])
  show([], [-1])
  println("${["b", "a"] < ["b", "ab"]} ${[(1, "x")] >= [(1, "y")]}")
  println("${[3, 3, 1, 3].dedup()} ${"0042 42 7 0".words().filter_map(String.to_int)}")
  println("${[" 1.5\n", "1_0", "\t", "2e1 "].map(String.to_float)}")
  println("${String.from_codes([72, 233])} ${String.from_codes([72, 8364])}")
end
