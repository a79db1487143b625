# Options, Results and simple structs compare like `equal`, even if their allocation is elided.
struct Spot do
  x :: Int
  y :: Int
end

struct Shelf do
  count :: Int
  names :: Map<String, Int>
end

fn empty() = Shelf {
  count: 0,
  names: %{}
}

fn loud() -> Shelf do
  print("made ")
  empty()
end

fn cell(grid :: List<List<String>>, row :: Int, column :: Int) -> String? = grid.at(row)?.at(column)

fn main() do
  let nan = 0.0 / 0.0
  let grid = [["a"], ["b", "c"]].drop(1)
  let found = for (row, column) in [(0, 1), (0, 0), (0, 2), (0, -1), (1, 0), (-1, 0)] do
    cell(grid, row, column) == Some("c")
  end
  println("${found}")
  println("${"7".to_int() == Some(7)} ${"x".to_int() != Some(7)} ${[1].at(0) != Some(1)}")
  println("${[[1].drop(1).max() == Some(1), [1].max() == Some(1)]}")
  let odd = Some(nan)
  println("${odd == odd} ${odd != odd} ${Some([nan]) == Some([nan])} ${Some(0.0) == Some(-0.0)}")
  let failed :: Int ! Int = Err(1)
  println("${failed == Ok(1)} ${failed == Err(1)} ${Set.from_list([failed, Ok(1), Err(1)]).size()}")
  let spot = Spot {
    x: 1,
    y: 2
  }
  println("${(spot, 1) == (%{spot | x: 1}, 1)} ${spot != %{spot | y: 3}}")
  let shelves = %{"a" => %{empty() | count: 1}}
  println("${shelves.get_or("a", loud()).count} ${shelves.get_or("b", empty()).count}")
  let (even, odd) = [1, 2, 3].partition(fn n -> n % 2 == 0 end)
  println("${even} ${odd} ${even.map(fn n -> -n end) ++ [0]} ${-7 % odd.length()}")
end
