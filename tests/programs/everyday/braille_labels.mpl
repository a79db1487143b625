# Translate museum labels to braille, with contractions and capital and number signs.
let letters = Map.from_list(
  "abcdefghijklmnopqrstuvwxyz,.".chars().zip("⠁⠃⠉⠙⠑⠋⠛⠓⠊⠚⠅⠇⠍⠝⠕⠏⠟⠗⠎⠞⠥⠧⠺⠭⠽⠵⠂⠲".chars())
)

let digits = Map.from_list("1234567890".chars().zip("⠁⠃⠉⠙⠑⠋⠛⠓⠊⠚".chars()))

let whole_words = %{"from" => "⠋", "people" => "⠏", "this" => "⠹", "very" => "⠧"}

let groups = %{"and" => "⠯", "the" => "⠮", "ing" => "⠬", "ch" => "⠡", "st" => "⠌", "er" => "⠻"}

let subjects = ["Morning on the river", "Standing people", "Chestnut and pear", "The last harvest"]

let makers = ["Esther Marchand", "Christian Winter", "Sandra Sterling"]

let remarks = ["a very early sketch", "from the painters estate", "this etching is restored"]

let cells_per_line = 28

fn label(n :: Int) = "${subjects.get(n % 4)}, ${1780 + n * 37 % 220} by ${makers.get(n % 3)}, ${remarks.get(n / 4 % 3)}."

fn contract("") = ""
fn contract(text) do
  let group = [3, 2]
    .map(fn length -> text.slice(0, length) end)
    .find(fn start -> groups.has_key(start) end)
  case group do
    Some(start) -> groups.get(start) <> contract(text.remove_prefix(start))
    None -> letters.get(text.slice(0, 1)) <> contract(text.slice(1, text.length()))
  end
end

fn transcribe(word :: String) -> String do
  if word.is_digit() do
    return "⠼" <> word.chars().map(fn digit -> digits.get(digit) end).join("")
  end
  let small = word.to_lower()
  let cells = case whole_words.find(small) do
    Some(sign) -> sign
    None -> contract(small)
  end
  if small == word do
    cells
  else
    "⠠" <> cells
  end
end

fn wrap(words :: List<String>) -> List<String> do
  let (lines, last) = words.tail().reduce(([], words.head()), fn ((lines, line), word) ->
    if line.length() + 1 + word.length() <= cells_per_line do
      (lines, "${line} ${word}")
    else
      (lines.append(line), word)
    end
  end)
  lines.append(last)
end

pub fn run(size :: Int) -> String do
  let plates = for n in 0..size do
    wrap(label(n).words().map(transcribe)).join("\n")
  end
  plates.join("\n\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
