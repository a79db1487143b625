# Parse an XML podcast feed with a handwritten parser, and list its episodes by season.
struct Element do
  name :: String
  attributes :: Map<String, String>
  children :: List<Element>
  text :: String
end

fn item_text(n :: Int) -> String do
  let title = "<title>Salt &amp; pepper, part ${n * 13 % 47}</title>"
  let audio = "<audio url=\"/e/${n}.mp3\" seconds=\"${600 + n * 7919 % 3000}\"/>"
  "<item season=\"${1 + n % 6}\">\n  ${title}\n  ${audio}\n  <notes>With <b>guest ${n % 11}</b></notes>\n</item>"
end

fn opened(tag :: String) -> Element do
  let attributes = for found in Regex.captures_all(~r/(\w+)="([^"]*)"/, tag) do
    (found.get(1), found.get(2))
  end
  let name = Regex.captures(~r/\w+/, tag).unwrap().head()
  Element {
    name: name,
    attributes: Map.from_list(attributes),
    children: [],
    text: ""
  }
end

fn unescape(text :: String) -> String = text
  .replace("&lt;", "<")
  .replace("&gt;", ">")
  .replace("&amp;", "&")

fn content(element :: Element, []) = (element, [])
fn content(element, (token :: rest)) do
  if token.starts_with("</") do
    (element, rest)
  else if token.ends_with("/>") do
    content(%{element | children: element.children.append(opened(token))}, rest)
  else if token.starts_with("<") do
    let (inner, rest) = content(opened(token), rest)
    content(%{element | children: element.children.append(inner)}, rest)
  else
    content(%{element | text: element.text <> unescape(token.trim())}, rest)
  end
end

fn find_all(element :: Element, name :: String) -> List<Element> do
  element.children.flat_map(fn inner ->
    if inner.name == name do
      [inner]
    else
      find_all(inner, name)
    end
  end)
end

fn episode(item :: Element) -> (String, Int, String, String) do
  let seconds = find_all(item, "audio").head().attributes.get("seconds").to_int().unwrap()
  (
    item.attributes.get("season"),
    seconds,
    find_all(item, "title").head().text,
    find_all(item, "b").head().text
  )
end

pub fn run(size :: Int) -> String do
  let feed = "<rss><channel>\n${(0..size).map(item_text).join("\n")}\n</channel></rss>"
  let tokens = Regex.find_all(~r/<[^>]*>|[^<]+/, feed)
  let (root, _) = content(opened(tokens.head()), tokens.tail())
  let lines = for (season, seconds, title, guest) in find_all(root, "item").map(episode).sort() do
    "S${season} ${title} (${guest}, ${seconds / 60} min)"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
