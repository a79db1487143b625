# Convert Markdown headings, lists, paragraphs and bold text to HTML.
type Block do
  Heading(level :: Int, text :: String)
  Bullets(items :: List<String>)
  Paragraph(text :: String)
end

fn document(size :: Int) -> String do
  let sections = for n in 0..size do
    let items = for i in 0..n % 4 + 1 do
      "- step ${i} takes **${n * i % 60}** minutes"
    end
    let prose = "Salt & pepper go in **first**,\nwhile the heat is < ${n % 200} degrees."
    "${"#".repeat(n % 3 + 1)} Recipe ${n}\n\n${prose}\n\n${items.join("\n")}"
  end
  sections.join("\n\n")
end

fn parse(chunk :: String) -> Block do
  if chunk.starts_with("#") do
    let (marks, text) = chunk.split_once(" ").unwrap()
    Heading(marks.length(), text)
  else if chunk.starts_with("- ") do
    Bullets(chunk.lines().map(fn line -> line.remove_prefix("- ") end))
  else
    Paragraph(chunk.lines().join(" "))
  end
end

fn inline(text :: String) -> String do
  let escaped = text.replace("&", "&amp;").replace("<", "&lt;")
  let pieces = for (i, piece) in escaped.split("**").enumerate() do
    if i % 2 == 1 do
      "<b>${piece}</b>"
    else
      piece
    end
  end
  pieces.join("")
end

fn render(Heading(level, text)) = "<h${level}>${inline(text)}</h${level}>"
fn render(Paragraph(text)) = "<p>${inline(text)}</p>"
fn render(Bullets(items)) do
  let rows = items.map(fn item -> "<li>${inline(item)}</li>" end)
  "<ul>${rows.join("")}</ul>"
end

pub fn run(size :: Int) -> String do
  document(size)
    |> String.split("\n\n")
    |> List.map(parse)
    |> List.map(render)
    |> String.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
