# Expand prescription shorthand such as "2 tab po tid pc", and wrap it for pharmacy labels.
let width = 30

let drugs = [
  "amoxicillin 500 mg",
  "ibuprofen 400 mg",
  "metformin 850 mg",
  "prednisolone 5 mg",
  "omeprazole 20 mg"
]

let forms = %{"tab" => "tablet", "cap" => "capsule", "gtt" => "drop"}

let phrases = %{
  "po" => "by mouth",
  "sl" => "under the tongue",
  "qd" => "once a day",
  "bid" => "twice a day",
  "tid" => "three times a day",
  "ac" => "before meals",
  "pc" => "after meals",
  "prn" => "when needed"
}

fn shorthand(n :: Int) -> String do
  let form = ["tab", "cap", "TAB", "gtt"].get(n % 4)
  let route = ["po", "p.o.", "sl"].get(n % 7 % 3)
  let often = ["qd", "b.i.d.", "TID", "q6h", "q12h"].get(n * n % 13 % 5)
  let extra = ["ac", "pc", "prn for pain", "with water", ""].get(n % 11 % 5)
  "${1 + n % 3} ${form} ${route} ${often} ${extra} x${3 + n % 12}d"
end

fn spell(word :: String, plural :: Bool) -> String do
  let middle = word.slice(1, word.length() - 1)
  if forms.contains(word) do
    forms.get(word) <> if plural do
      "s"
    else
      ""
    end
  else if word.starts_with("q") and word.ends_with("h") and middle.is_digit() do
    "every ${middle} hours"
  else if word.starts_with("x") and word.ends_with("d") and middle.is_digit() do
    "for ${middle} days"
  else
    phrases.get_or(word, word)
  end
end

fn directions(text :: String) -> String do
  let words = text.to_lower().replace(".", "").words()
  let plural = words.head() != "1"
  "Take ${words.map(fn word -> spell(word, plural) end).join(" ")}."
end

fn wrap(text :: String) -> List<String> do
  let words = text.words()
  let (lines, last) = words.tail().reduce(([], words.head()), fn ((lines, line), word) ->
    if line.length() + 1 + word.length() <= width do
      (lines, "${line} ${word}")
    else
      (lines.append(line), word)
    end
  end)
  lines.append(last)
end

fn label(n :: Int) -> String do
  let heading = "No. ${1000 + n} ${drugs.get(n % 5).to_upper()}"
  let lines = for line in heading :: wrap(directions(shorthand(n))) do
    "| ${line.pad_end(width)} |"
  end
  lines.join("\n")
end

pub fn run(size :: Int) -> String do
  let labels = (0..size).map(label)
  let tall = labels.count(fn text -> text.count("\n") >= 3 end)
  let letters = labels.map(String.length).sum()
  "${labels.take(5).join("\n\n")}\n${tall} need the large label, ${letters} characters in all"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
