impl Display for Regex do
  fn to_string(self) -> String = if Regex.is_match(self, "a") do
    "<a>"
  else
    "<other>"
  end
end

impl Eq for Regex do
  fn eq(self, other :: Regex) -> Bool = self.is_match("a") == other.is_match("a")
end

struct Rule do
  pattern :: Regex
end deriving(Eq, Display)

fn show(value) = "${value}"

fn same(a, b) = a == b

fn main() do
  let (a, any, b) = (~r/a/, ~r/./, ~r/b/)
  println("${a} ${b.to_string()} ${to_string(a)} ${Regex.to_string(b)} ${show(a)}")
  println("${[a, b]} ${Some(a)} ${(b, 1)} ${Rule { pattern: a }} ${%{"k" => a}}")
  println("${a == any} ${a != any} ${a == b} ${a.eq(any)} ${same(a, any)}")
  println("${[a] == [any]} ${Some(a) == Some(any)} ${(a, 1) == (any, 1)} ${[b, a].contains(any)}")
  println(
    "${Rule { pattern: a } == Rule { pattern: any }} ${Rule { pattern: a } == Rule { pattern: b }}"
  )
end
