interface Show do
  fn show(self) -> String
end

impl Show for Int do
  fn show(self) = "int"
end

impl Show for String do
  fn show(self) = "string"
end

fn shown(value) = value.show()

fn twice(action) = fn x -> action(x) <> action(x) end

let doubled = twice(fn x -> "${x}" end)

fn built_in() = (doubled([1]), doubled(["a"]))

fn declared() do
  let (function, _) = (shown, 0)
  (function(1), List.map(["a"], function))
end

actor printer() do
  receive do
    message -> println("${message}")
  end
  printer()
end

fn sent() do
  let pid = spawn(printer)
  send(pid, 1)
  send(pid, "a")
end

# These are ordinary mismatches.
fn result() do
  let show = twice(fn x -> "${x}" end)
  println(show(1))
  let _ :: Int = show(2)
  let same = List.head([fn x -> x + x end])
  String.length(same(1))
end

fn main() = ()
