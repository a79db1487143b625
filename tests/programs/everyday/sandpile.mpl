# Simulate a sandpile in which a cell with four grains topples onto its neighbours.
type Place = (Int, Int)

type Pile = Map<Place, Int>

fn add_grain((pile, unstable), place :: Place) -> (Pile, List<Place>) do
  let height = pile.get_or(place, 0) + 1
  (pile.put(place, height), if height == 4 do
    place :: unstable
  else
    unstable
  end)
end

fn topple(pile :: Pile, unstable :: List<Place>, count :: Int) -> (Pile, Int) do
  case unstable do
    [] -> (pile, count)
    (x, y) :: rest ->
      let left = pile.get((x, y)) - 4
      let waiting = if left >= 4 do
        unstable
      else
        rest
      end
      let neighbours = [(x + 1, y), (x - 1, y), (x, y + 1), (x, y - 1)]
      let (pile, waiting) = neighbours.reduce((pile.put((x, y), left), waiting), add_grain)
      topple(pile, waiting, count + 1)
  end
end

fn draw(pile :: Pile) -> List<String> do
  let reach = pile.keys().map(fn ((x, y)) -> Math.max(Math.abs(x), Math.abs(y)) end).max().unwrap()
  for y in -reach..reach + 1 do
    let cells = for x in -reach..reach + 1 do
      [" ", ".", "o", "#"].get(pile.get_or((x, y), 0))
    end
    cells.join("")
  end
end

pub fn run(size :: Int) -> String do
  let (pile, slides) = (0..size).to_list().reduce((%{}, []), fn ((pile, slides), n) ->
    let (pile, unstable) = add_grain((pile, []), (n % 3 - 1, n % 2))
    let (pile, count) = topple(pile, unstable, 0)
    (pile, slides.append(count))
  end)
  draw(pile)
    .append("${slides.sum()} topplings, at most ${slides.max().unwrap()} at once")
    .join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
