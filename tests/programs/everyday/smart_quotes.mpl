# Add curly quotes, dashes and ellipses to a manuscript, and list unclosed quotations.
let speakers = ["Anna", "the captain", "Mr. O'Neill", "her brother"]

let replacements = [("---", "—"), ("--", "–"), ("...", "…")]

fn sentence(n :: Int) -> String do
  let speaker = speakers.get(n / 2 % 4)
  case n * n % 23 % 6 do
    0 -> "\"I don't know...\" said ${speaker}."
    1 -> "It was late --- too late --- for ${speaker}'s train."
    2 -> "\"They call it 'the old way',\"  ${speaker} explained."
    3 -> "The letter (\"pages ${n % 50}--${n % 50 + 4}\") was gone."
    _ when n % 7 == 0 -> "\"Wait, cried ${speaker}."
    _ -> "Nobody  answered for ${n % 9 + 2} minutes."
  end
end

fn curl(before :: String, letter :: String) -> String do
  let opens = " ([—".contains(before)
  case letter do
    "\"" when opens -> "“"
    "\"" -> "”"
    "'" when opens -> "‘"
    "'" -> "’"
    _ -> letter
  end
end

fn typeset(paragraph :: String) -> String do
  let text = replacements.reduce(paragraph.words().join(" "), fn (text, (plain, fine)) ->
    text.replace(plain, fine)
  end)
  let letters = text.chars()
  List.zip(" " :: letters, letters).map(fn ((before, letter)) -> curl(before, letter) end).join("")
end

pub fn run(size :: Int) -> String do
  let manuscript = (0..size)
    .map(sentence)
    .chunk(5)
    .map(fn sentences -> sentences.join(" ") end)
    .join("\n\n")
  let paragraphs = manuscript.split("\n\n").map(typeset)
  let notes = for (index, text) in paragraphs.enumerate() when text.count("“") != text.count("”") do
    "Check the quotes of paragraph ${index + 1}: ${text.slice(0, 30)}"
  end
  (paragraphs ++ notes).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
