# Count the ways that nonogram blocks fit a partly known row, by memoized recursion.
type Memo = Map<(Int, Int), Int>

fn puzzle(n :: Int) -> String do
  let cells = for i in 0..30 + n % 11 do
    let roll = (n * 31 + i * i * 7 + n * i) % 23
    if roll < 2 do
      "#"
    else if roll < 5 do
      "."
    else
      "?"
    end
  end
  let blocks = for i in 0..5 + n % 3 do
    (1 + (n + i * i) % 4).to_string()
  end
  "${cells.join("")} ${blocks.join(",")}"
end

fn fits(row :: String, at :: Int, length :: Int) -> Bool do
  let stop = at + length
  stop <= row.length() and not row.slice(at, stop).contains(".") and row.at(stop) != Some("#")
end

fn ways(row :: String, blocks :: List<Int>, at :: Int, block :: Int, memo :: Memo) -> (Int, Memo) do
  if at >= row.length() do
    return (
      if block == blocks.length() do
        1
      else
        0
      end,
      memo
    )
  end
  case memo.find((at, block)) do
    Some(known) -> (known, memo)
    None ->
      let (blank, memo) = if row.at(at) != Some("#") do
        ways(row, blocks, at + 1, block, memo)
      else
        (0, memo)
      end
      let (filled, memo) = if block < blocks.length() and fits(row, at, blocks.get(block)) do
        ways(row, blocks, at + blocks.get(block) + 1, block + 1, memo)
      else
        (0, memo)
      end
      (blank + filled, memo.put((at, block), blank + filled))
  end
end

pub fn run(size :: Int) -> String do
  let lines = for n in 0..size do
    let line = puzzle(n)
    let (row, clue) = line.split_once(" ").unwrap()
    let blocks = clue.split(",").filter_map(String.to_int)
    let (count, _) = ways(row, blocks, 0, 0, %{})
    "${line}: ${count}"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
