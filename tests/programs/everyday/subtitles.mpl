# Parse SubRip subtitles, retime them for another frame rate, and write them back.
struct Cue do
  start :: Int
  stop :: Int
  lines :: List<String>
end

fn padded(number :: Int, width :: Int) -> String = number.to_string().pad_start(width, "0")

fn stamp(ms :: Int) -> String do
  let clock = "${padded(ms / 3600000, 2)}:${padded(ms / 60000 % 60, 2)}:${padded(ms / 1000 % 60, 2)}"
  "${clock},${padded(ms % 1000, 3)}"
end

fn millis(text :: String) -> Int? do
  case text.replace(",", ":").split(":") do
    [h, m, s, ms] -> Some(
      ((h.to_int()? * 60 + m.to_int()?) * 60 + s.to_int()?) * 1000 + ms.to_int()?
    )
    _ -> None
  end
end

fn parse(block :: String) -> Cue? do
  case block.lines() do
    _ :: times :: lines ->
      let (start, stop) = times.split_once(" --> ")?
      Some(Cue {
        start: millis(start)?,
        stop: millis(stop)?,
        lines: lines
      })
    _ -> None
  end
end

fn retimed(cue :: Cue) -> Cue do
  let lines = cue.lines.map(fn line -> line.remove_prefix("<i>").remove_suffix("</i>") end)
  Cue {
    start: cue.start * 25 / 24,
    stop: cue.stop * 25 / 24,
    lines: lines
  }
end

fn write(cues :: List<Cue>) -> String do
  let blocks = for (i, cue) in cues.enumerate() do
    "${i + 1}\n${stamp(cue.start)} --> ${stamp(cue.stop)}\n${cue.lines.join("\n")}"
  end
  blocks.join("\n\n")
end

pub fn run(size :: Int) -> String do
  let speech = ["Where were you?", "<i>At the harbour.</i>", "All night?", "Ask the captain."]
  let cues = for n in 0..size do
    Cue {
      start: n * 4100,
      stop: n * 4100 + 900 + n * 37 % 3000,
      lines: speech.slice(n % 3, n % 3 + 2)
    }
  end
  write(cues).split("\n\n")
    |> List.filter_map(parse)
    |> List.map(retimed)
    |> List.filter(fn cue -> cue.stop - cue.start >= 1200 end)
    |> write
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
