# Split command lines into words like a shell, handling quotes, backslashes and comments.
type Mode do
  Between
  Bare
  Quoted(String)
end

fn command(n :: Int) -> String do
  case n % 5 do
    0 -> "cp -r \"My Files/report ${n}.txt\" /backup/day\\ ${n % 31}"
    1 -> "grep -n 'total: \\d+ \"EUR\"' log${n}.txt   # look for sums"
    2 -> "git commit -m \"Fix \\\"issue ${n}\\\" again\" --author='Ada L'"
    3 -> "echo one''two \"\" issue#${n} it\\'s"
    _ -> if n % 3 == 0 do
      "mv 'draft ${n} final"
    else
      "  tar  czf out${n}.tgz src docs"
    end
  end
end

fn scan(chars :: List<String>, mode :: Mode, word :: String, words :: List<String>) -> List<String> ! String do
  case (mode, chars) do
    (Between, [] | ("#" :: _)) -> Ok(words)
    (Between, " " :: rest) -> scan(rest, Between, "", words)
    (Between, _) -> scan(chars, Bare, "", words)
    (Bare, []) -> Ok(words.append(word))
    (Bare, " " :: rest) -> scan(rest, Between, "", words.append(word))
    (Bare, ("'" | "\"" as quote) :: rest) -> scan(rest, Quoted(quote), word, words)
    (Bare | Quoted("\""), "\\" :: char :: rest) -> scan(rest, mode, word <> char, words)
    (Quoted(quote), []) -> Err("no closing ${quote}")
    (Quoted(quote), char :: rest) when char == quote -> scan(rest, Bare, word, words)
    (_, char :: rest) -> scan(rest, mode, word <> char, words)
  end
end

pub fn run(size :: Int) -> String do
  let lines = for n in 0..size do
    case scan(command(n).chars(), Between, "", []) do
      Ok(words) -> words.map(fn word -> "<${word}>" end).join(" ")
      Err(reason) -> "line ${n + 1}: ${reason}"
    end
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
