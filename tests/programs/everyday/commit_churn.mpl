# Find the most frequently changed files in a repository, and the main author of each.
let authors = ["Ada Byron", "Ben Okri", "Cleo Laine", "Dev Patel", "Eva Hesse"]

let folders = ["src/core", "src/web", "tests", "docs"]

struct Change do
  author :: String
  path :: String
  lines :: Int
end

fn commit(n :: Int) -> String do
  let files = for i in 0..1 + n % 4 do
    let file = (n * n + i * 17 + n / 5) % 60
    if file % 19 == 0 do
      "-\t-\tassets/logo${file}.png"
    else
      "${(n * 13 + i) % 80}\t${(n + i * 7) % 30}\t${folders.get(file % 4)}/part${file}.c"
    end
  end
  "commit ${100_000 + n * 7919}\nAuthor: ${authors.get((n + n / 3) % 5)}\n\n${files.join("\n")}\n"
end

fn parse([], _, changes) = changes
fn parse((line :: rest), author, changes) do
  if line.starts_with("Author: ") do
    return parse(rest, line.remove_prefix("Author: "), changes)
  end
  case line.split("\t") do
    [added, removed, path] when added != "-" ->
      let lines = added.to_int().unwrap() + removed.to_int().unwrap()
      parse(rest, author, changes.append(Change {
        author: author,
        path: path,
        lines: lines
      }))
    _ -> parse(rest, author, changes)
  end
end

fn churn(changes :: List<Change>) -> Int = changes.map(fn change -> change.lines end).sum()

fn describe(path :: String, changes :: List<Change>) -> String do
  let by_author = changes.group_by(fn change -> change.author end).map_values(churn)
  let (owner, lines) = by_author.to_list().max_by(fn ((_, lines)) -> lines end).unwrap()
  let total = churn(changes)
  "${path}: ${changes.length()} commits, ${total} lines, ${lines * 100 / Math.max(total, 1)}% by ${owner}"
end

pub fn run(size :: Int) -> String do
  let log = (0..size).map(commit).join("\n")
  parse(log.lines(), "", [])
    |> List.group_by(fn change -> change.path end)
    |> Map.to_list
    |> List.sort_by(fn ((path, changes)) -> (-churn(changes), path) end)
    |> List.map(fn ((path, changes)) -> describe(path, changes) end)
    |> String.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
