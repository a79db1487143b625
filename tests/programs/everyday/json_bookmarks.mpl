# Clean up nested JSON bookmarks: remove duplicate links and empty folders, and sort the rest.
struct Link do
  title :: String
  url :: String
  visits :: Int
end deriving(Json)

struct Folder do
  name :: String
  links :: List<Link>
  folders :: List<Folder>
end deriving(Json)

fn link_text(n :: Int, size :: Int) -> String do
  let page = n * n / 3 % (size * 2)
  let tail = ["", "/", "#top", "?from=mail"].get(n % 4)
  "{\"title\": \"Page ${page}\", \"url\": \"https://site${page % 17}.org/p/${page}${tail}\", \"visits\": ${n * 7 % 20}}"
end

fn folder_text(n :: Int, size :: Int) -> String do
  let links = for i in 0..n % 6 do
    link_text(n * 5 + i, size)
  end
  let folders = for child in n * 3 + 1..n * 3 + 4 when child < size do
    folder_text(child, size)
  end
  "{\"name\": \"Folder ${n * 37 % 101}\", \"links\": [${links.join(", ")}], \"folders\": [${folders.join(", ")}]}"
end

fn plain(url :: String) -> String = url.split("#").head().split("?").head().remove_suffix("/")

fn tidy(folder :: Folder, seen :: Set<String>) -> (Folder, Set<String>) do
  let (links, seen) = folder.links.reduce(([], seen), fn ((kept, seen), item) ->
    let url = plain(item.url)
    if seen.contains(url) do
      (kept, seen)
    else
      (kept.append(%{item | url: url}), seen.add(url))
    end
  end)
  let (folders, seen) = folder.folders.reduce(([], seen), fn ((kept, seen), child) ->
    let (child, seen) = tidy(child, seen)
    if child.links.is_empty() and child.folders.is_empty() do
      (kept, seen)
    else
      (kept.append(child), seen)
    end
  end)
  let tidied = Folder {
    name: folder.name,
    links: links.sort_by(fn item -> (-item.visits, item.title) end),
    folders: folders.sort_by(fn child -> child.name end)
  }
  (tidied, seen)
end

pub fn run(size :: Int) -> String do
  let root :: Folder = Json.decode(folder_text(0, size)).unwrap()
  let (tidied, seen) = tidy(root, Set.new())
  "${seen.size()} links\n${Json.encode(tidied)}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
