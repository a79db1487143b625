# Match hummed tunes to known tunes by dynamic time warping of their pitches.
let titles = ["Greensleeves", "Frere Jacques", "Sakura", "Kalinka", "La Paloma"]

let far = 1_000_000

fn melody(tune :: Int) -> List<Int> do
  for i in 0..16 do
    60 + (i * i * (tune + 2) + i * tune) / 3 % 12
  end
end

# Return the tune in another key, with some notes lengthened and some out of tune.
fn hum(n :: Int) -> List<Int> do
  melody(n * 3 % 5).enumerate().flat_map(fn ((i, pitch)) ->
    let off = if (i + n) % 5 == 0 do
      1
    else
      0
    end
    List.repeat(pitch + n % 7 + off, 1 + (i * n + i) % 3 / 2)
  end)
end

fn centred(pitches :: List<Int>) -> List<Int> do
  let mean = pitches.sum() / pitches.length()
  pitches.map(fn pitch -> pitch - mean end)
end

fn distance(heard :: List<Int>, known :: List<Int>) -> Int do
  let first = 0 :: List.repeat(far, known.length())
  let last = heard.reduce(first, fn (above, pitch) ->
    known.enumerate().reduce([far], fn (row, (j, note)) ->
      let cheapest = Math.min(row.last(), Math.min(above.get(j), above.get(j + 1)))
      row.append(Math.abs(pitch - note) + cheapest)
    end)
  end)
  last.last()
end

pub fn run(size :: Int) -> String do
  let tunes = for (i, title) in titles.enumerate() do
    (title, centred(melody(i)))
  end
  let lines = for n in 0..size do
    let heard = centred(hum(n))
    let ranked = tunes.map(fn ((title, notes)) -> (distance(heard, notes), title) end).sort()
    let (cost, title) = ranked.head()
    let (next_cost, next_title) = ranked.get(1)
    "${n}: ${title} (${cost}), then ${next_title} (${next_cost})"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
