@python("point_codec.Points", :data, codec: "point_codec") pub type Points

@python("point_codec.count", :process) pub fn count(size :: Int) -> Points

@python("sum(points.values)", :process) pub fn total(points :: Points) -> Int ! String

@python("f(items)") pub fn apply<T>(f :: Fun(T) -> T, items :: T) -> T

pub struct Shape do
  points :: Points
  holes :: Points?
end deriving(Row)

pub fn same(shape :: Shape) -> Shape = shape

pub fn from_bytes(bytes :: List<Int>) -> Points = Points { bytes: Bytes.from_list(bytes) }

pub fn total_of_bytes(bytes :: List<Int>) -> Int ! String = total(from_bytes(bytes))

pub fn text(points :: Points) -> String = "${points} ${inspect([Some(points)])}"

pub fn distinct(items :: List<Points>) -> List<Points> = Set.to_list(Set.from_list(items)).sort()

pub fn twice(points :: Points) -> List<Points> = apply(fn items -> items ++ items end, [points])

@entity service Drawing do
  fn init(_key :: String) = from_bytes([])

  fn view(points :: Points) -> Shape = Shape {
    points: points,
    holes: Some(points)
  }

  call Swap(new :: Points) :: Points do |points|
    (new, points)
  end
end

@step fn counted(size :: Int) -> Points = count(size)

@workflow pub fn draw(first :: Points) -> List<Points> = [first, counted(2)]

fn work() do
  let points = count(3)
  let run = Workflow.start("a", draw, points)
  println("${total(points)} ${Workflow.await(run, 100000)}")
  Drawing.swap("a", points)
  println("${Drawing.swap("a", count(1)) == points}")
  let rows = Repo.all(Entity.database(), Query.from("shape")).unwrap()
  println("${rows.map(Shape.from_row) == [Ok(Shape { points: count(1), holes: Some(count(1)) })]}")
  println("${loaded("point_codec")}")
end

@python("sys.modules.__contains__(name)", :here) fn loaded(name :: String) -> Bool

fn serve(name :: String) do
  Node.start(name, Env.get("COOKIE", ""))
  Drawing.swap("warm-up", from_bytes([]))
  println("ready ${Node.self()}")
end

fn main() do
  case Env.get("NODE", "") do
    "" -> work()
    name -> serve(name)
  end
end
