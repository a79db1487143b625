# Lint commit messages, and generate release notes from those that pass.
let headings = %{"feat" => "New", "fix" => "Mended", "perf" => "Faster", "docs" => "Documented"}

let kinds = ["feat", "fix", "fix", "docs", "perf", "feat", "wip"]

let scopes = ["billing", "search", "login", "export"]

let verbs = ["add", "remove", "added", "rename", "check", "Handle", "allow", "fixing", "show"]

let things = [
  "the empty basket",
  "rounding of totals",
  "old sessions.",
  "a limit on the number of rows that one request may ask for",
  "time zones"
]

struct Commit do
  kind :: String
  scope :: String
  subject :: String
  body :: List<String>
end

fn message(n :: Int) -> String do
  let prefix = if n % 13 == 0 do
    ""
  else
    "${kinds.get(n % 7)}(${scopes.get(n % 4)}): "
  end
  let gap = if n % 11 == 0 do
    "\n"
  else
    "\n\n"
  end
  let body = "Customers ran into this${" again".repeat(n % 10)}.\nRefs: #${100 + n}"
  "${prefix}${verbs.get(n % 9)} ${things.get(n / 2 % 5)}${gap}${body}"
end

fn parse(text :: String) -> Commit? do
  let lines = text.lines()
  let (prefix, subject) = lines.head().split_once("): ")?
  let (kind, scope) = prefix.split_once("(")?
  Some(Commit {
    kind: kind,
    scope: scope,
    subject: subject,
    body: lines.tail()
  })
end

fn faults(commit :: Commit) -> List<String> do
  let verb = commit.subject.words().head()
  let rules = [
    ("unknown kind", not headings.has_key(commit.kind)),
    ("long subject", commit.subject.length() > 50),
    ("full stop", commit.subject.ends_with(".")),
    ("capital letter", verb != verb.to_lower()),
    ("no imperative", verb.ends_with("ed") or verb.ends_with("ing")),
    ("no empty line", commit.body.head() != ""),
    ("long line", commit.body.any(fn line -> line.length() > 72 end))
  ]
  for (name, broken) in rules when broken do
    name
  end
end

fn note(commit :: Commit) -> String do
  let ticket = commit.body.last().remove_prefix("Refs: ")
  "* ${commit.scope}: ${commit.subject.capitalize()} (${ticket})"
end

pub fn run(size :: Int) -> String do
  let commits = (0..size).map(message).filter_map(parse)
  let checked = commits.map(fn commit -> (commit, faults(commit)) end)
  let good = for (commit, found) in checked when found.is_empty() do
    commit
  end
  let notes = for {kind, group} in good.group_by(fn commit -> commit.kind end) do
    "## ${headings.get(kind)}\n${group.map(note).join("\n")}"
  end
  let counts = for {fault, count} in checked.flat_map(Tuple.second).frequencies() do
    "${fault}: ${count}"
  end
  (notes ++ counts).append("unreadable: ${size - commits.length()}").join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
