# Split source text into tokens, one character at a time.
fn skip(text :: String, at :: Int, keep :: Fun(String) -> Bool) -> Int do
  case text.at(at) do
    Some(c) when keep(c) -> skip(text, at + 1, keep)
    _ -> at
  end
end

fn scan(text :: String, at :: Int, tokens :: List<String>) -> List<String> do
  case text.at(at) do
    None -> tokens
    Some(c) when c.is_space() -> scan(text, at + 1, tokens)
    Some(c) ->
      let stop = if c.is_digit() do
        skip(text, at, String.is_digit)
      else if c.is_alpha() do
        skip(text, at, String.is_alpha)
      else
        at + 1
      end
      scan(text, stop, tokens.append(text.slice(at, stop)))
  end
end

fn run(n :: Int) -> String do
  let tokens = scan("total = price * 120 + (tax - 7); ".repeat(n), 0, [])
  "${tokens.length()} ${tokens.last()}"
end

fn main() = println(run(Env.args().head().to_int().unwrap()))
