# Sample credits and streams.
let countries = ["US", "DE", "BR", "IN", "JP"]

let writers = [
  "\"Lane, Ada\"",
  "Ben Okoro",
  "\"Diaz, Cleo\"",
  "Dev Rao",
  "Eli Stone",
  "Fay Wu",
  "Gus Berg"
]

let splits = [[100], [50, 50], [60, 25, 15], [40, 30, 20, 10]]

pub fn credits_table(songs :: Int) -> String do
  let lines = for song in 0..songs do
    for (k, percent) in splits.get(song % 4).enumerate() do
      "S${song},${writers.get((song + k * 2) % 7)},${percent}"
    end
  end
  ("song,writer,percent" :: lines.flatten()).join("\n")
end

pub fn streams_table(size :: Int, songs :: Int) -> String do
  let lines = for n in 0..size do
    let plan = if n % 3 == 0 do
      "free"
    else
      "paid"
    end
    "S${n * 13 % (songs + 2)},${countries.get(n / 2 % 5)},${plan},${100 + n * n % 90_000}"
  end
  ("song,country,plan,streams" :: lines).join("\n")
end
