# Python files next to the program, and keyword arguments passed as a map.
import Shapes.Round

@python("plot.draw(x, **options)", :here) fn draw(x :: Int, options :: Map<String, Int>) -> String
@python("random.choice", :here) fn pick(words :: List<String>) -> String

fn main() do
  println(draw(1, size: 2, w: 3))
  println(pick(["tea"]))
  println(Round.name(2))
end
