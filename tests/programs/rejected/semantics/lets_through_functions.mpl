# A top-level `let` depends on a later one through a closure, a function value, or an impl that the
# standard library calls.
struct P do
  x :: Int
end deriving(Debug)
impl Display for P do
  fn to_string(self) = "${self.x} ${late}"
end
impl Eq for P do
  fn eq(self, other) = self.x + late == other.x
end
fn reads(x) = x + late
fn run(f) = f()
fn each(xs, f) = List.map(xs, fn x -> f(x) end)
fn keep(f) = [f]

let in_closure = run(fn -> late end)
let as_value = List.map([1, 2], reads)
let handed_on = each([1, 2], reads)
let piped = [1, 2] |> List.map(reads)
let method = [1, 2].map(fn x -> x + late end)
let shown = "${[P { x: 1 }]}"
let compared = (P { x: 1 }, 1) == (P { x: 2 }, 1)
let closure = fn -> late end
let called = closure()
let other = reads
let renamed = other(1)

# These are valid, because the functions they hold are never called.
let kept = keep(fn -> late end)
let table = %{"a" => reads}
let lazy = [1, 2] |> Iter.from |> Iter.map(reads)

let late = 5

fn main() do
  println("${in_closure}")
end
