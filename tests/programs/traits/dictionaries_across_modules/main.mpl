# An earlier module gets the impls and the types of this one, in its functions and in its services.
import Lib

struct Topic<T> do
  sample :: T
end

fn name_for<T>(sample :: T) -> Name<T> = Name.of("topic")

impl Named for Topic do
  fn name(self) = name_for(self.sample)
end

struct Box<T> do
  item :: T
end deriving(Json)

impl Document for Box do
end

impl Sized for Box do
  fn length(self) = "${self.item.sum()}"
end

fn main() do
  println(Lib.dump(Box { item: json { a: 1 } }))
  println(Lib.size(Box { item: [1.5] }))
  println("${Name.whereis(Lib.name_of(Topic { sample: 1 }))}")
  println("${Total.get(Total.start([1.5]))}")
  println(Log.dump(Log.start(json { a: 1 })))
end
