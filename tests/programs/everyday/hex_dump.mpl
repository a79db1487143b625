# Convert a long document to a hex dump that omits repeated lines, and parse it back.
let per_line = 16

fn record(n :: Int) -> String do
  let padding = if n % 6 == 2 do
    " ".repeat(70)
  else
    ""
  end
  "id=${n * 7919 % 10_000}\tname=Item ${n}${padding}\r\n"
end

fn hex(n :: Int, digits :: Int) -> String = n.to_base(16).pad_start(digits, "0")

fn dump_line(offset :: Int, piece :: String) -> String do
  let codes = piece.codes()
  let numbers = codes.map(fn code -> hex(code, 2) end).join(" ")
  let shown = String.from_codes(codes.map(fn code ->
    if code < 32 do
      46
    else
      code
    end
  end))
  "${hex(offset, 8)}  ${numbers.pad_end(47)}  |${shown}|"
end

fn dump(text :: String) -> String do
  let lines = for offset in (0..text.length()).step(per_line) do
    let piece = text.slice(offset, offset + per_line)
    if offset > 0 and piece == text.slice(offset - per_line, offset) do
      "*"
    else
      dump_line(offset, piece)
    end
  end
  lines.dedup().append(hex(text.length(), 8)).join("\n")
end

fn restore(listing :: String) -> String do
  let lines = listing.lines().filter(fn line -> line != "*" end)
  let pieces = for (line, next) in lines.zip(lines.tail()) do
    let span = Int.from_base(next.slice(0, 8), 16).unwrap() -
      Int.from_base(line.slice(0, 8), 16).unwrap()
    let codes = line.slice(10, 57).words().map(fn digits -> Int.from_base(digits, 16).unwrap() end)
    String.from_codes(codes).repeat(span / codes.length())
  end
  pieces.join("")
end

pub fn run(size :: Int) -> String do
  let text = (0..size).map(record).join("")
  let listing = dump(text)
  let verdict = if restore(listing) == text do
    "reads back"
  else
    "is damaged"
  end
  "${listing}\nThe dump ${verdict}."
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
