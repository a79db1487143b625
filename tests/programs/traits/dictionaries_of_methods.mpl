# A method gets the dictionaries that the signature of its interface does not mention.
interface Sink do
  fn write(self, value :: T) -> String
end

impl Sink for Int do
  fn write<T>(self, value :: T) -> String where T: ToJson = Json.encode([value])
end

interface Document do
  fn dump(self) -> String do
    Json.encode([self])
  end
end

interface Sized do
  fn length(self) -> String
end

interface Counter do
  fn count(self, key)
end

struct Box<T> do
  item :: T
end deriving(Json)

impl Document for Box do
end

impl Sized for Box do
  fn length(self) = "${self.item.sum()}"
end

impl Counter for Map do
  fn count(self, key) = Map.values(Map.delete(self, key)).sum()
end

fn log(sink, value) = sink.write(value) <> sink.write("text")

fn dump(value) = value.dump()

fn size(value) = value.length()

fn count(counter, key) = counter.count(key)

fn count_items(value) = value.slice(0, 2).length()

fn main() do
  println(log(1, json { a: 1 }))
  println(dump(Box { item: json { a: 1 } }))
  println(
    "${size(Box { item: [1.5].take(0) })} ${size("abc")} ${size([1])} ${[count_items("ab"), count_items("abc".to_bytes())]}"
  )
  println("${count(%{"a" => 1.5}, "a")}")
end
