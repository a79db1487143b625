# Compute a line diff of two files by longest common subsequence.
type Change do
  Kept(String)
  Added(String)
  Removed(String)
end

fn revised(lines :: List<String>) -> List<String> do
  lines.enumerate().flat_map(fn ((n, line)) ->
    case n % 9 do
      2 -> []
      5 -> [line, "check(${n})"]
      7 -> [line.to_upper()]
      _ -> [line]
    end
  end)
end

fn lengths(old :: List<String>, new :: List<String>) -> List<List<Int>> do
  old.reduce([List.repeat(0, new.length() + 1)], fn table, line ->
    let above = table.last()
    let row = new.enumerate().reduce([0], fn (row, (j, other)) ->
      if line == other do
        row.append(above.get(j) + 1)
      else
        row.append(Math.max(row.last(), above.get(j + 1)))
      end
    end)
    table.append(row)
  end)
end

fn trace(table :: List<List<Int>>, old :: List<String>, new :: List<String>, i, j, changes) do
  if i == 0 and j == 0 do
    changes
  else if i > 0 and j > 0 and old.get(i - 1) == new.get(j - 1) do
    trace(table, old, new, i - 1, j - 1, Kept(old.get(i - 1)) :: changes)
  else if j > 0 and (i == 0 or table.get(i).get(j - 1) >= table.get(i - 1).get(j)) do
    trace(table, old, new, i, j - 1, Added(new.get(j - 1)) :: changes)
  else
    trace(table, old, new, i - 1, j, Removed(old.get(i - 1)) :: changes)
  end
end

fn show(Kept(line)) = "  ${line}"
fn show(Added(line)) = "+ ${line}"
fn show(Removed(line)) = "- ${line}"

pub fn run(size :: Int) -> String do
  let old = (0..size).map(fn n -> "let x${n % 30} = ${n * 7 % 4}" end)
  let new = revised(old)
  trace(lengths(old, new), old, new, old.length(), new.length(), []).map(show).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
