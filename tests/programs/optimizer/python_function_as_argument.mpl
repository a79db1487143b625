# A `@python` function can be the callback of `map`.
@python("math.sqrt", :here) fn root(x :: Float) -> Float

fn main() = println("${[1.0, 4.0].map(root)}")
