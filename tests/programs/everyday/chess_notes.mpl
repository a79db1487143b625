# Parse annotated chess games with comments and nested variations, and print the main lines.
let moves = ["e4", "Nf3", "Bb5", "O-O", "exd5", "Qxd8+", "Rae1", "c6", "Nbd7", "h3", "Bxf7+"]

let remarks = ["the only move", "White is better (but not by much)", "a new idea"]

type Item do
  Move(String)
  Comment(String)
  Variation(List<Item>)
end

fn write_line(seed :: Int, length :: Int) -> String do
  let pieces = for k in 0..length do
    let n = seed * 31 + k * k * 7 + k
    let move = if k % 2 == 0 do
      "${k / 2 + 1}. ${moves.get(n % 11)}"
    else
      moves.get(n % 11)
    end
    case n % 9 do
      0 when length > 2 -> "${move} (${write_line(n % 1000, length / 4)})"
      4 -> "${move} {${remarks.get(k % 3)}}"
      _ -> move
    end
  end
  pieces.join(" ")
end

fn tokens(text :: String) -> List<String> = Regex.find_all(~r/\{[^}]*\}|[()]|[^\s(){]+/, text)

# Return the items up to the bracket that closes the variation, and the remaining tokens.
fn parse(tokens :: List<String>, items :: List<Item>) -> (List<Item>, List<String>) do
  case tokens do
    [] -> (items, [])
    ")" :: rest -> (items, rest)
    "(" :: rest ->
      let (inner, rest) = parse(rest, [])
      parse(rest, items.append(Variation(inner)))
    token :: rest when token.starts_with("{") -> parse(
      rest,
      items.append(Comment(token.slice(1, token.length() - 1)))
    )
    token :: rest when token.ends_with(".") -> parse(rest, items)
    token :: rest -> parse(rest, items.append(Move(token)))
  end
end

fn depth(Variation(items)) = 1 + items.map(depth).max().unwrap_or(0)
fn depth(_) = 0

fn comment_words(Move(_)) = 0
fn comment_words(Comment(text)) = text.words().length()
fn comment_words(Variation(items)) = items.map(comment_words).sum()

fn describe(text :: String) -> String do
  let (items, _) = parse(tokens(text), [])
  let played = items.filter_map(fn Move(move) -> Some(move) | _ -> None end)
  let captures = played.count(fn move -> move.contains("x") end)
  let deepest = items.map(depth).max().unwrap_or(0)
  let words = items.map(comment_words).sum()
  "${played.take(4).join(" ")}: ${played.length()} moves, ${captures} captures, depth ${deepest}, ${words} words"
end

pub fn run(size :: Int) -> String do
  (0..size).map(fn n -> describe(write_line(n, 30 + n % 25)) end).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
