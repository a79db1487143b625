# Read the room outlines of flats from JSON, and write a decorator's quotes as JSON.
let floorings = ["oak", "tile", "carpet"]

let cents_per_square_metre = %{"oak" => 6400, "tile" => 4100, "carpet" => 2300}

let cents_per_metre_of_skirting = 750

struct Corner do
  x :: Int
  y :: Int
end deriving(Json)

struct Room do
  flooring :: String
  corners :: List<Corner>
  doors :: List<Int>
end deriving(Json)

struct Flat do
  address :: String
  rooms :: List<Room>
end deriving(Json)

struct Quote do
  address :: String
  square_metres :: Map<String, Int>
  skirting_metres :: Int
  cents :: Int
end deriving(Json)

fn room_json(n :: Int) do
  let (w, d) = (250 + n * 37 % 300, 220 + n * n % 240)
  let outline = if n % 3 == 0 do
    [(0, 0), (w, 0), (w, d / 2), (w / 2, d / 2), (w / 2, d), (0, d)]
  else
    [(0, 0), (w, 0), (w, d), (0, d)]
  end
  let corners = outline.map(fn ((x, y)) -> json { x: x, y: y } end)
  json { flooring: floorings.get(n / 2 % 3), corners: corners, doors: List.repeat(80, 1 + n % 2) }
end

fn flat_json(n :: Int) = json {
  address: "${n + 1} Mill Lane",
  rooms: (n..n + 2 + n % 4).map(room_json)
}

fn walls(room :: Room) -> List<(Corner, Corner)> = room.corners.zip(
  room.corners.tail().append(room.corners.head())
)

fn area(room :: Room) -> Int =
  Math.abs(walls(room).map(fn ((a, b)) -> a.x * b.y - b.x * a.y end).sum()) / 2

fn skirting(room :: Room) -> Int do
  walls(room).map(fn ((a, b)) -> Math.abs(a.x - b.x) + Math.abs(a.y - b.y) end).sum() -
    room.doors.sum()
end

fn quote(flat :: Flat) -> Quote do
  let square_metres = flat.rooms.group_by(fn room -> room.flooring end)
    |> Map.map_values(fn rooms -> (rooms.map(area).sum() + 9999) / 10000 end)
  let metres = (flat.rooms.map(skirting).sum() + 99) / 100
  let floors = for {flooring, amount} in square_metres do
    amount * cents_per_square_metre.get(flooring)
  end
  Quote {
    address: flat.address,
    square_metres: square_metres,
    skirting_metres: metres,
    cents: floors.sum() + metres * cents_per_metre_of_skirting
  }
end

pub fn run(size :: Int) -> String do
  let flats :: List<Flat> = Json.decode(Json.encode((0..size).map(flat_json))).unwrap()
  Json.encode(flats.map(quote))
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
