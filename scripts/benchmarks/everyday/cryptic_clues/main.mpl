# Find cryptic crossword answers hidden in a clue forwards, backwards or in its initials.
from Clues import read_clue
from Sample import clue_text
from Solver import answers

pub fn run(size :: Int) -> String do
  let lines = for n in 0..size do
    let text = clue_text(n)
    case answers(read_clue(text)) do
      [] -> "${text}: no idea"
      found -> "${text}: ${found.join(" or ")}"
    end
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
