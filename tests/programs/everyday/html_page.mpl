# Remove scripts and event handlers from an HTML tree, and print it with indentation.
type Content do
  Text(String)
  Element(tag :: String, attributes :: Map<String, String>, children :: List<Content>)
end

fn article(n :: Int) -> Content do
  let links = for i in 0..n % 4 + 1 do
    let attributes = %{"href" => "/topic/${(n + i) % 30}", "onclick" => "track(${n})"}
    Element("li", %{}, [Element("a", attributes, [Text("Topic <${i}>")])])
  end
  Element("article", %{"id" => "post${n}", "class" => "post"}, [
    Element("h2", %{}, [Text("Questions & answers, part ${n}")]),
    Element("script", %{}, [Text("show(${n})")]),
    Element("ul", %{"class" => "topics"}, links)
  ])
end

fn cleaned(content :: Content) -> Content? do
  case content do
    Text(_) -> Some(content)
    Element("script", _, _) -> None
    Element(tag, attributes, children) ->
      let safe = attributes.filter(fn name, _ -> not name.starts_with("on") end)
      Some(Element(tag, safe, children.filter_map(cleaned)))
  end
end

fn escape(text :: String) -> String = text
  .replace("&", "&amp;")
  .replace("<", "&lt;")
  .replace(">", "&gt;")

fn render(content :: Content, indent :: String) -> String do
  case content do
    Text(text) -> "${indent}${escape(text)}\n"
    Element(tag, attributes, children) ->
      let pairs = for {name, value} in attributes do
        " ${name}=\"${escape(value)}\""
      end
      let inner = children.map(fn child -> render(child, indent <> "  ") end).join("")
      "${indent}<${tag}${pairs.join("")}>\n${inner}${indent}</${tag}>\n"
  end
end

pub fn run(size :: Int) -> String do
  let page = Element("body", %{}, (0..size).map(article))
  render(cleaned(page).unwrap(), "")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
