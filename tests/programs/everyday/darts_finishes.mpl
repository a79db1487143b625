# For each darts score, find and count the shortest finishes on a double, with memoization.
struct Throw do
  name :: String
  points :: Int
  double :: Bool
end

type Memo = Map<(Int, Int), Int>

fn throw(name, points, double) = Throw {
  name: name,
  points: points,
  double: double
}

let board = (1..21)
  .to_list()
  .flat_map(fn n ->
    [throw("S${n}", n, false), throw("D${n}", 2 * n, true), throw("T${n}", 3 * n, false)]
  end) ++ [throw("25", 25, false), throw("Bull", 50, true)]

fn ways(score :: Int, darts :: Int, memo :: Memo) -> (Int, Memo) do
  if score < 2 or score > darts * 60 do
    return (0, memo)
  end
  case memo.find((score, darts)) do
    Some(known) -> (known, memo)
    None when darts == 1 ->
      let total = board.count(fn t -> t.double and t.points == score end)
      (total, memo.put((score, darts), total))
    None ->
      let (total, memo) = board.reduce((0, memo), fn ((total, memo), t) ->
        let (more, memo) = ways(score - t.points, darts - 1, memo)
        (total + more, memo)
      end)
      (total, memo.put((score, darts), total))
  end
end

fn fewest(score :: Int, darts :: Int, memo :: Memo) -> (Int, Int, Memo) do
  case ways(score, darts, memo) do
    (0, memo) -> fewest(score, darts + 1, memo)
    (count, memo) -> (darts, count, memo)
  end
end

pub fn run(size :: Int) -> String do
  let (lines, _) = (2..size + 2).to_list().reduce(([], %{}), fn ((lines, memo), score) ->
    let (darts, count, memo) = fewest(score, 1, memo)
    let (spare, memo) = ways(score, darts + 1, memo)
    (lines.append("${score}: ${count} ways with ${darts} darts, ${spare} with one more"), memo)
  end)
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
