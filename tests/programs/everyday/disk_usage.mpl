# Build a directory tree from file paths, and list it with the largest entries first.
struct Folder do
  files :: Map<String, Int>
  folders :: Map<String, Folder>
end

fn empty() -> Folder = Folder {
  files: %{},
  folders: %{}
}

fn path(n :: Int) -> String do
  let folders = ["home${n % 3}", "project${n % 7}", "src${n % 5}", "part${n % 2}"]
  "${folders.take(n % 11 % 4 + 1).join("/")}/file${n}.txt"
end

fn insert(folder :: Folder, names :: List<String>, bytes :: Int) -> Folder do
  case names do
    [] -> folder
    [name] -> %{folder | files: folder.files.put(name, bytes)}
    name :: rest ->
      let child = insert(folder.folders.get_or(name, empty()), rest, bytes)
      %{folder | folders: folder.folders.put(name, child)}
  end
end

fn total(folder :: Folder) -> Int do
  folder.files.values().sum() + folder.folders.values().map(total).sum()
end

fn listing(name :: String, folder :: Folder, depth :: Int) -> List<String> do
  let below = folder.folders
    |> Map.to_list
    |> List.sort_by(fn ((name, child)) -> (-total(child), name) end)
    |> List.flat_map(fn ((name, child)) -> listing(name, child, depth + 1) end)
  "${"  ".repeat(depth)}${name}/ ${total(folder).format(",")} (${folder.files.size()} files)" ::
    below
end

pub fn run(size :: Int) -> String do
  let root = Iter.reduce(0..size, empty(), fn root, n ->
    insert(root, path(n).split("/"), n * 7919 % 50000)
  end)
  listing("", root, 0).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
