# Definitions from other modules are available on all cores.
import Shapes
from Rates import rate, Rate

fn main() do
  let sides = (1..41).to_list()
  let found = Job.map(sides, fn side -> Shapes.price(Shapes.square(side), rate("tea")) end)
  println(
    "${found.at(6).unwrap()} ${found.filter_map(Result.ok).map(fn cents -> cents.amount end).sum()}"
  )
  println("${found.last()}")
end
