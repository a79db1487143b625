# Sort tracks by artist (ignoring "The"), newest album, disc and number, and list by album.
struct Track do
  artist :: String
  album :: String
  year :: Int
  disc :: Int
  number :: Int
  seconds :: Int
end

fn track(n :: Int) -> Track do
  let record = n * 37 % 91
  let artists = ["The Owls", "nina K", "Atlas", "The Zebras", "Marble", "the Bells", "Quill"]
  Track {
    artist: artists.get(record % 7),
    album: "Sessions ${record}",
    year: 1990 + record * 11 % 17,
    disc: 1 + n % 2,
    number: 1 + n / 182 * 7 % 23,
    seconds: 95 + n * 53 % 300
  }
end

fn shelf_name(artist :: String) -> String = artist.to_lower().remove_prefix("the ")

fn clock(seconds :: Int) -> String do
  "${seconds / 60}:${(seconds % 60).to_string().pad_start(2, "0")}"
end

fn listing(tracks :: List<Track>) -> String do
  let first = tracks.head()
  let total = tracks.map(fn t -> t.seconds end).sum()
  let lines = for t in tracks do
    "  ${t.disc}-${t.number.to_string().pad_start(2, "0")} ${clock(t.seconds)}"
  end
  ("${first.artist}: ${first.album} (${first.year}), ${clock(total)}" :: lines).join("\n")
end

pub fn run(size :: Int) -> String do
  (0..size).to_list()
    |> List.map(track)
    |> List.sort_by(fn t -> (shelf_name(t.artist), -t.year, t.album, t.disc, t.number) end)
    |> List.group_by(fn t -> (t.artist, t.album) end)
    |> Map.values
    |> List.map(listing)
    |> List.join("\n\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
