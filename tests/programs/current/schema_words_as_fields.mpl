# A `::` tells a field from the schema option of the same name.
struct Seat do
  table :: Int
  primary_key :: String
  timestamps :: Bool = false
  belongs_to :: String
  has_one :: Int
  has_many :: List<Int>
end deriving(Json)

struct Booking do
  table "reservations"
  primary_key :table
  table :: String
  timestamps :: Int
end deriving(Schema, Row)

fn main() do
  let seat = Seat {
    table: 4,
    primary_key: "k",
    belongs_to: "ada",
    has_one: 1,
    has_many: [2]
  }
  let Seat { table, has_many } = %{seat | table: seat.table + 1}
  println("${table} ${has_many} ${Json.encode(seat)}")
  println("${Booking.__table__()} ${Booking.__primary_key__()} ${Booking.__fields__()}")
end
