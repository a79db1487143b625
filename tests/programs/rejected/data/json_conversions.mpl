struct Sink<T> do
  accept :: (T) -> ()
end

type Tree<T> do
  Leaf
  Branch(T, Tree<T>)
end

struct Event do
  name :: String
  detail :: Json
end

fn pid(target :: Pid<Json>) -> Pid<String> = target

fn functions(all :: List<(Json) -> ()>) -> List<(String) -> ()> = all

fn sink(value :: Sink<Json>) -> Sink<String> = value

fn tree(value :: Tree<String>) -> Tree<Json> = value

fn branches(a :: Sink<Json>, b :: Sink<String>) = if true do
  a
else
  b
end

fn with_detail(event, text :: String) = %{event | detail: text}

fn updated(event :: Event) = with_detail(event, "x")

fn keys(text :: String) -> Map<Json, Int> ! String = Json.decode(text)

fn late_index(texts) do
  let next = texts[0] + 1
  "${next}${String.join(texts, "")}"
end

fn late_loop(texts) do
  for text in texts do
    println("${text + 1}")
  end
  String.join(texts, "")
end

interface Accept do
  fn accept(self, text :: String) -> Json
end

impl Accept for Int do
  fn accept(self, text :: Json) -> Json = text
end

fn main() do
end
