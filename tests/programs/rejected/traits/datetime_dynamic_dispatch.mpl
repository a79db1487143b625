# A method that is dispatched by class would encode a DateTime as an Int.
struct Box<T> do
  item :: T
end

struct Crate<T> do
  item :: T
end

interface Encode do
  fn encode(self) -> String
end

impl Display for Box do
  fn to_string(self) -> String = Json.encode(self.item)
end

impl Encode for Crate do
  fn encode(self) -> String = Json.encode(self.item)
end

actor printer(value) do
  println(value.encode())
end

fn main() do
  println("${[Box { item: 1 }]}")
  println("${[Box { item: DateTime.utc_now() }]}")
  spawn(printer, Crate { item: [DateTime.utc_now()] })
end
