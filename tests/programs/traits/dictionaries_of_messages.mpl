struct Vec<T> do
  items :: List<T>
end

impl Add for Vec do
  fn add(self, other) = Vec { items: [self.items.sum(), other.items.sum()] }
end

impl Display for Vec do
  fn to_string(self) = Json.encode(self.items)
end

actor doubler(parent) do
  receive do
    value -> send(parent, "${value + value}")
  end
end

actor printer(parent) do
  receive do
    value -> send(parent, "${value}")
  end
end

fn main() do
  let adding = spawn(doubler, Process.self())
  send(adding, Vec { items: [1.5] })
  receive do
    text -> println(text)
  end
  let printing = spawn(printer, Process.self())
  send(printing, Vec { items: [json { a: 1 }] })
  receive do
    text -> println(text)
  end
end
