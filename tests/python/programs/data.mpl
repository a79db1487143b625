# Arrays, frames and models: what they do is declared, and only results are converted.

@python("numpy.ndarray", :shared) type Array
@python("numpy.linspace", :here) fn linspace(low :: Float, high :: Float, count :: Int) -> Array
@python("a @ b", :here) fn dot(a :: Array, b :: Array) -> Float
@python("a * factor", :here) fn scaled(a :: Array, factor :: Float) -> Array
@python("a[i]", :here) fn at(a :: Array, i :: Int) -> Float
@python("a", :here) fn floats(a :: Array) -> List<Float>
@python("a.shape", :here) fn shape(a :: Array) -> List<Int>
@python("a.sum()", :here) fn sum_as_int(a :: Array) -> Int ! String
@python("(a > 0.4).any()", :here) fn any_large(a :: Array) -> Bool
@python("id(a)", :here) fn identity(a :: Array) -> Int

@python("pandas.DataFrame") type Frame
@python("pandas.DataFrame") fn frame(columns :: Map<String, List<Float>>) -> Frame
@python("f.groupby(by)[column].mean().to_dict()")
fn means(f :: Frame, by :: String, column :: String) -> Map<Float, Float> ! String
@python("f.to_dict('records')") fn rows(f :: Frame) -> List<Row>

struct Row do
  k :: Float
  x :: Float
end deriving(Display)

struct Order do
  id :: Int
  customer :: String
  total :: Float
end deriving(Display)

@python("models.Order.model_validate_json") fn order(text :: String) -> Order ! Invalid
@python("pydantic.ValidationError") type Invalid
@python("error.error_count()", :here) fn count(error :: Invalid) -> Int
@python("models.total") fn total(orders :: List<Order>) -> Float

actor receiver(boss :: Pid<Int>) do
  receive do
    a -> send(boss, identity(a))
  end
end

@python("signal_clock.install") fn use_signal_clock()

fn main() do
  use_signal_clock()
  let a = linspace(0.0, 1.0, 3)
  println("${shape(a)} ${dot(a, a)} ${at(a, 1)} ${floats(scaled(a, 2.0))} ${any_large(a)}")
  println("${a} ${sum_as_int(a)}")
  send(spawn(receiver, self()), a)
  receive do
    found -> println("the same object: ${found == identity(a)}")
  end
  let f = frame(%{"k" => [1.0, 1.0, 2.0], "x" => [1.0, 2.0, 5.0]})
  println("${means(f, "k", "x")} ${means(f, "k", "nope")} ${rows(f)}")
  case order("{\"id\": \"x\"}") do
    Ok(found) -> println("${found}")
    Err(error) -> println("${count(error)} mistakes")
  end
  case order("{\"id\": 2, \"customer\": \"Bo\", \"total\": 3}") do
    Ok(found) -> println("${found} ${total([found, found])}")
    Err(error) -> println("${error}")
  end
end
