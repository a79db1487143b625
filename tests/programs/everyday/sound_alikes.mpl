# Group the surnames in a parish register by Soundex code, under the most common spelling.
let beginnings = "Ash Asch Rob Rup Mey Mai Schm Sm Ph F Cl Kl Tym".words()

let middles = ["a", "er", "i", "ow", "ey", "ar", "el"]

let endings = "t dt th croft son sen mann man czak ck ler".words()

fn entry(n :: Int) -> String do
  let surname = beginnings.get(n * 5 % 13) <> middles.get(n / 3 % 7) <> endings.get(n * n / 7 % 11)
  "${surname}, baptised ${1700 + n * 37 % 150}"
end

fn sound(letter :: String) -> String do
  case letter do
    "b" | "f" | "p" | "v" -> "1"
    "c" | "g" | "j" | "k" | "q" | "s" | "x" | "z" -> "2"
    "d" | "t" -> "3"
    "l" -> "4"
    "m" | "n" -> "5"
    "r" -> "6"
    _ -> ""
  end
end

fn soundex(surname :: String) -> String do
  let (first :: rest) = surname.to_lower().chars()
  let heard = first :: rest.filter(fn letter -> letter != "h" and letter != "w" end)
  let digits = heard.map(sound).dedup().drop(1).join("")
  (first.to_upper() <> digits).pad_end(4, "0").slice(0, 4)
end

fn describe(code :: String, surnames :: List<String>) -> String do
  let counts = surnames.frequencies()
  let usual = counts.keys().max_by(fn name -> counts.get(name) end).unwrap()
  let others = counts.delete(usual).keys().sort()
  "${code} ${usual} (${surnames.length()} entries), also ${others.join(", ")}"
end

pub fn run(size :: Int) -> String do
  let register = (0..size).map(entry).join("\n")
  let groups = register.lines().map(fn line -> line.split(",").head() end).group_by(soundex)
  let lines = for {code, surnames} in groups when surnames.uniq().length() > 1 do
    describe(code, surnames)
  end
  lines.sort().join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
