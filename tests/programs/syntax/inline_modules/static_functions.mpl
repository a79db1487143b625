# Static functions of types in blocks and inline modules, and of types with lower-case names.
interface Maker do
  fn make() -> Self
end

struct club do
  name :: String
end deriving(Json, Schema, Debug)

impl Maker for club do
  fn make() = club { name: "made" }
end

type colour do
  Red
  Green
end deriving(Json, Debug)

module Shop do
  pub struct OrderItem do
    id :: Int
    belongs_to :user, User
    has_many :parts, Part
  end deriving(Schema)
end

fn main() do
  struct Team do
    size :: Int
  end deriving(Json, Row, Schema, Debug)
  impl Maker for Team do
    fn make() = Team { size: 11 }
  end
  type Side do
    Home
    Away
  end deriving(Json, Debug)
  type Squad = Team

  println("${Team.from_json("{\"size\": 5}")} ${Squad.from_json("{\"size\": 6}")}")
  println("${Team.from_row(%{"size" => "7"})} ${Team.make()}")
  println("${Team.__table__()} ${Team.__fields__()}")
  println("${Side.from_json(Json.encode(Away))}")

  println("${club.from_json("{\"name\": \"x\"}")} ${club.make()} ${club.__table__()}")
  println("${colour.from_json(Json.encode(Green))}")

  println("${Shop.OrderItem.__table__()} ${Shop.OrderItem.__relationship_meta__()}")

  let club = %{"name" => "a local name"}
  println("${club.size()}")
end
