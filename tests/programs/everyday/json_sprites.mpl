# Read game animations from JSON, shelf-pack their frames, and write the atlas as JSON.
let moves = ["idle", "walk", "jump", "attack"]

let sheet_width = 512

struct Frame do
  width :: Int
  height :: Int
  millis :: Int?
end deriving(Json)

struct Animation do
  name :: String
  frames :: List<Frame>
end deriving(Json)

struct Placed do
  x :: Int
  y :: Int
  width :: Int
  height :: Int
end deriving(Json)

struct Sheet do
  x :: Int
  y :: Int
  bottom :: Int
  sprites :: Map<String, Placed>
end

fn animation_json(n :: Int) do
  let frames = for k in 0..3 + n % 5 do
    let (width, height) = (16 + (n * 11 + k * 5) % 48, 24 + (n * 7 + k * k) % 40)
    if k % 3 == 0 do
      json { width: width, height: height, millis: 60 + n % 4 * 30 }
    else
      json { width: width, height: height }
    end
  end
  json { name: "hero${n / 4}/${moves.get(n % 4)}", frames: frames }
end

fn place(sheet :: Sheet, name :: String, frame :: Frame) -> Sheet do
  let (x, y) = if sheet.x + frame.width > sheet_width do
    (0, sheet.bottom)
  else
    (sheet.x, sheet.y)
  end
  let placed = Placed {
    x: x,
    y: y,
    width: frame.width,
    height: frame.height
  }
  Sheet {
    x: x + frame.width,
    y: y,
    bottom: Math.max(sheet.bottom, y + frame.height),
    sprites: sheet.sprites.put(name, placed)
  }
end

fn named_frames(animation :: Animation) -> List<(String, Frame)> do
  for (k, frame) in animation.frames.enumerate() do
    ("${animation.name}/${k}", frame)
  end
end

pub fn run(size :: Int) -> String do
  let animations :: List<Animation> = Json.decode(Json.encode((0..size).map(animation_json)))
    .unwrap()
  let empty = Sheet {
    x: 0,
    y: 0,
    bottom: 0,
    sprites: %{}
  }
  let sheet = animations.flat_map(named_frames)
    |> List.sort_by(fn ((_, frame)) -> -frame.height end)
    |> List.reduce(empty, fn (sheet, (name, frame)) -> place(sheet, name, frame) end)
  let durations = for animation in animations do
    (animation.name, animation.frames.map(fn frame -> frame.millis.unwrap_or(100) end).sum())
  end
  Json.encode(
    json { height: sheet.bottom, sprites: sheet.sprites, durations: Map.from_list(durations) }
  )
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
