# Encode a long message as quoted-printable with 76-character lines, and decode it again.
fn letter(size :: Int) -> String do
  let words = [
    "Grüße",
    "from",
    "the",
    "café",
    "where",
    "2+2=4",
    "and",
    "crème",
    "costs",
    "£3",
    "today"
  ]
  let paragraphs = for n in 0..size do
    let chosen = for i in 0..20 + n % 25 do
      words.get((n * 7 + i * i + i / 3) % 11)
    end
    chosen.join(" ")
  end
  paragraphs.join("\n")
end

fn escape(code :: Int) -> String do
  if code >= 32 and code < 127 and code != 61 do
    String.from_codes([code])
  else
    "=" <> code.to_base(16).to_upper().pad_start(2, "0")
  end
end

fn encode_line(line :: String) -> String do
  let (full, last) = line.codes().map(escape).reduce(([], ""), fn ((full, current), piece) ->
    if current.length() + piece.length() > 75 do
      (full.append(current), piece)
    else
      (full, current <> piece)
    end
  end)
  full.append(last).join("=\n")
end

fn unescape(piece :: String) -> String do
  let code = Int.from_base(piece.slice(0, 2), 16).expect("a broken escape")
  String.from_codes([code]) <> piece.slice(2, piece.length())
end

fn decode(text :: String) -> String do
  let pieces = text.replace("=\n", "").split("=")
  pieces.head() <> pieces.tail().map(unescape).join("")
end

pub fn run(size :: Int) -> String do
  let text = letter(size)
  let encoded = text.lines().map(encode_line).join("\n")
  let verdict = if decode(encoded) == text do
    "intact"
  else
    "damaged"
  end
  "${encoded}\n${text.length()} -> ${encoded.length()}, ${verdict}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
