interface Graph do
  type Cost
  fn costs(self) -> List<Self.Cost>
end

impl Graph for Int do
  type Cost = Int
  fn costs(self) -> List<Int> = [self]
end

service Log<G> where G: Graph do
  fn init(graph :: G) -> List<G.Cost> = graph.costs()

  cast Push(cost :: G.Cost) do |costs|
    [cost] ++ costs
  end
end

fn misspelt<T>() -> T where T: Default = T.defualt()

fn unbounded<G>(graph :: G) -> G.Cost where G: Graph = G.Cost.default()

fn unknown<G>(graph :: G) where G: Graph = G.Price.default()

fn load<R>(row :: Map<String, String>) -> R!String where R: Row = R.from_row(row)

fn keep<T>(value :: T) -> T where T: Dispaly = value

fn main() do
  let number :: Int!String = load(%{})
  Log.push(Log.start(1), "text")
end
