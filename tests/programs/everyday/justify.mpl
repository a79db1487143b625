# Justify a document to a fixed line width.
fn wrapped([], _, line, lines) = lines.append(line)
fn wrapped((word :: rest), width, line, lines) do
  let longer = if line == "" do
    word
  else
    "${line} ${word}"
  end
  if longer.length() <= width do
    wrapped(rest, width, longer, lines)
  else
    wrapped(rest, width, word, lines.append(line))
  end
end

fn justified(line :: String, width :: Int) -> String do
  let words = line.words()
  let gaps = words.length() - 1
  if gaps == 0 do
    return line
  end
  let missing = width - line.length()
  let spread = for (i, word) in words.enumerate() do
    let extra = if i < missing % gaps do
      1
    else
      0
    end
    if i == gaps do
      word
    else
      word <> " ".repeat(1 + missing / gaps + extra)
    end
  end
  spread.join("")
end

pub fn run(size :: Int) -> String do
  let words = for n in 0..size do
    "abcdefghijkl".slice(0, n * n % 11 + 1)
  end
  wrapped(words, 60, "", []).map(fn line -> justified(line, 60) end).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
