# A is checked first, but its methods count only in the modules that import it.
import B
import C

fn main() do
  println(B.describe())
  println("${C.length()} ${"abc".length()}")
end
