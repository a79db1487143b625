# The smallest program.
#
#   ./scripts/meshc run samples/hello.mpl
#
# Output:
#
#   Hello, world!

fn main() do
  println("Hello, world!")
end
