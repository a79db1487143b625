# Method resolution for a type is not affected by other traits with a method of the same name,
# whether or not they are imported.
fn size(x) = x.length()

fn sum(a, b) = a.add(b)

fn main() do
  println("${size("hello")} ${size([1, 2])} ${size("a".split(","))}")
  println("${sum(1, 2)} ${sum(1.5, 2.0)}")
  println("${size("abc") + 1}")
  let upper = fn s -> s.to_upper() end
  println(upper("x"))
end
