# The ranking of a group.
import Jumpers

fn merit(jumper :: Jumper) -> (Int, Int, Int) = (-jumper.best, jumper.tries, jumper.failures)

pub fn standings(jumpers :: List<Jumper>) -> List<String> do
  let ranked = jumpers.sort_by(fn j -> (merit(j), j.name) end)
  ranked.group_by(merit).values().reduce([], fn lines, equals ->
    let sign = if equals.length() > 1 do
      "="
    else
      ""
    end
    let place = "${sign}${lines.length() + 1}"
    lines ++ equals.map(fn j -> result_line(place, j) end)
  end)
end

fn result_line(place :: String, jumper :: Jumper) -> String do
  if jumper.best == 0 do
    "   NM ${jumper.name}"
  else
    "${place.pad_start(5)} ${jumper.name.pad_end(12)} ${jumper.best} cm"
  end
end
