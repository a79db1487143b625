# Generic code calls the static methods of associated types, and the functions that `deriving` adds.
interface Graph do
  type Cost
  fn costs(self) -> List<Self.Cost>
end

struct Road do
  length :: Int
  kind :: String = "street"
end deriving(Row, Json, Debug)

struct Fare do
  price :: Decimal
end deriving(Row, Json, Debug)

impl Graph for Road do
  type Cost = Int
  fn costs(self) -> List<Int> = [self.length, 1]
end

impl Graph for Fare do
  type Cost = Decimal
  fn costs(self) -> List<Decimal> = [self.price]
end

fn total<G>(graph :: G) -> G.Cost where G: Graph, G.Cost: Default, G.Cost: Add do
  List.reduce(graph.costs(), G.Cost.default(), fn (a, b) -> a + b end)
end

fn load<R>(rows :: List<Map<String, String>>) -> List<R ! String> where R: Row = rows.map(
  R.from_row
)

fn parse<T>(text :: String) -> T ! String where T: Json = T.from_json(text)

fn or_default(option) = Option.unwrap_or(option, default())

service Log<G> where G: Graph do
  fn init(graph :: G) -> (G, List<G.Cost>) = (graph, graph.costs())

  call Push(cost :: G.Cost) :: List<G.Cost> do |(graph, costs)|
    ((graph, [cost] ++ costs), [cost] ++ costs)
  end
end

fn main() do
  let rows = [%{"length" => "4", "kind" => "lane"}, %{"price" => "1.50"}]
  let roads :: List<Road ! String> = load(rows)
  let fares :: List<Fare ! String> = load(rows)
  println("${roads}\n${fares}")
  let road :: Road = parse("{\"length\": 7}").unwrap()
  let fare :: Fare = parse(Json.encode(fares[1].unwrap())).unwrap()
  println("${or_default(None) + 1} ${or_default(None) <> "."}")
  println("${total(road)} ${total(fare)}")
  println("${Log.push(Log.start(road), 3)} ${Log.push(Log.start(fare), Decimal.default())}")
end
