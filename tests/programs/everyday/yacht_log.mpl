# Drop sentences with bad checksums from a yacht's instrument log, and summarize it by hour.
type Reading do
  Speed(knots :: Float)
  Wind(angle :: Int, knots :: Int)
  Depth(metres :: Float)
end

fn checksum(body :: String) -> Int = body.codes().reduce(0, Int.bit_xor)

fn log_line(n :: Int) -> String do
  let body = case n % 3 do
    0 -> "VHW,${3 + n * 7 % 5}.${n % 10},N"
    1 -> "MWV,${(n / 20 * 140 + n % 30) % 360},R,${8 + n * n % 19},N"
    _ -> "DPT,${2 + n * 13 % 47}.${n * 3 % 10}"
  end
  let sent = if n % 41 == 7 do
    body <> "#"
  else
    body
  end
  "${n * 40} \$${sent}*${checksum(body).to_base(16).to_upper().pad_start(2, "0")}"
end

fn parse(line :: String) -> (Int, Reading)? do
  let (second, sentence) = line.split_once(" \$")?
  let (body, check) = sentence.split_once("*")?
  if Int.from_base(check, 16)? != checksum(body) do
    return None
  end
  let hour = second.to_int()? / 3600
  case body.split(",") do
    ["VHW", knots, "N"] -> Some((hour, Speed(knots.to_float()?)))
    ["MWV", angle, "R", knots, "N"] -> Some((hour, Wind(angle.to_int()?, knots.to_int()?)))
    ["DPT", metres] -> Some((hour, Depth(metres.to_float()?)))
    _ -> None
  end
end

struct Hour do
  fastest :: Float
  gust :: Int
  shallowest :: Float
  starboard :: Bool
  tacks :: Int
end

fn note(hour :: Hour, reading :: Reading) -> Hour do
  case reading do
    Speed(knots) -> %{hour | fastest: Math.max(hour.fastest, knots)}
    Depth(metres) -> %{hour | shallowest: Math.min(hour.shallowest, metres)}
    Wind(angle, knots) ->
      let starboard = angle < 180
      let tacks = if starboard == hour.starboard do
        hour.tacks
      else
        hour.tacks + 1
      end
      %{hour | gust: Math.max(hour.gust, knots), starboard: starboard, tacks: tacks}
  end
end

pub fn run(size :: Int) -> String do
  let log = (0..size).map(log_line).join("\n")
  let readings = log.lines().filter_map(parse)
  let calm = Hour {
    fastest: 0.0,
    gust: 0,
    shallowest: 999.0,
    starboard: true,
    tacks: 0
  }
  let lines = for {number, entries} in readings.group_by(fn ((hour, _)) -> hour end) do
    let hour = entries.reduce(calm, fn (hour, (_, reading)) -> note(hour, reading) end)
    "hour ${number}: ${hour.fastest.format(1)} kn, gusts ${hour.gust}, ${hour.shallowest.format(1)} m, ${hour.tacks} tacks"
  end
  lines.append("${size - readings.length()} dropped").join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
