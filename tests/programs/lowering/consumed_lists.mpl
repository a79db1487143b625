# A list that is changed once at the front and never read again does not need to be boxed.
fn titled(text :: String) -> String do
  let (title :: rows) = text.split(";")
  let shown = "#" :: rows.map(String.to_upper)
  "${title}: ${shown.get(0)}${shown.length()} ${shown.join("")}"
end

fn without(text :: String, count :: Int) -> Int do
  let words = text.words().drop(count)
  words.length() + words.map(String.length).sum()
end

fn fixed() -> List<Int> = [1, 2, 3, 4, 5]

fn beheaded(text :: String) -> Int = text.words().tail().length()

fn main() do
  println("${titled("a;b;c")} ${titled("")}")
  println("${[-1, 0, 1, 2, 9].map(fn count -> without("x yy", count) end)}")
  for n in 0..2 do
    println("${fixed().tail().prepend(n).append(n)} ${fixed().set(n, 0)}")
  end
  println("${beheaded("one")}")
  println("${beheaded("")}")
end
