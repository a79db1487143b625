# Resolve the safe merge conflicts in a long file, and leave the markers of the others.
let opening = "<<<<<<< ours\n"

let middle = "||||||| base\n"

let divider = "=======\n"

let closing = ">>>>>>> theirs\n"

fn marked(ours :: String, base :: String, theirs :: String) -> String do
  opening <> ours <> middle <> base <> divider <> theirs <> closing
end

fn section(n :: Int) -> String do
  let context = "# Step ${n} of the nightly job.\n"
    <> "check(stage_${n % 17}, retries = ${n % 4})\n".repeat(2 + n % 5)
  let base = "limit_${n} = ${n * 7 % 100}\nreport(limit_${n})\n"
  let changed = base.replace("report", "publish")
  let conflict = case (n + n / 7) % 5 do
    0 -> marked(changed, base, base)
    1 -> marked(base.replace(" = ", "   =  "), base, changed)
    2 -> marked("use zlib\nuse mod_${n % 9}\n", "use zlib\n", "use lib_${n % 7}\nuse zlib\n")
    3 -> marked(changed, base, "limit_${n} = 0\n")
    _ -> ""
  end
  context <> conflict
end

fn alike(a :: String, b :: String) -> Bool = a.words() == b.words()

fn settle(ours :: String, base :: String, theirs :: String) -> (String, String) do
  let lines = (ours <> theirs).lines()
  case () do
    _ when alike(theirs, base) or alike(theirs, ours) -> ("ours", ours)
    _ when alike(ours, base) -> ("theirs", theirs)
    _ when lines.all(fn line -> line.starts_with("use ") end) -> (
      "both",
      lines.uniq().sort().join("\n") <> "\n"
    )
    _ -> ("open", marked(ours, base, theirs))
  end
end

# A chunk extends from just after one opening marker to the next one.
fn resolve(piece :: String) -> (String, String) do
  let (ours, rest) = piece.split_once(middle).unwrap()
  let (base, rest) = rest.split_once(divider).unwrap()
  let (theirs, context) = rest.split_once(closing).unwrap()
  let (outcome, text) = settle(ours, base, theirs)
  (outcome, text <> context)
end

pub fn run(size :: Int) -> String do
  let file = (0..size).map(section).join("")
  let (start :: pieces) = file.split(opening)
  let (outcomes, texts) = pieces.map(resolve).unzip()
  let summary = for (outcome, count) in outcomes.frequencies().to_list().sort() do
    "${outcome}: ${count}"
  end
  start <> texts.join("") <> summary.join(", ")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
