# Distribute a cut over a city's budget tree, sparing mandatory items, and list the worst hit.
type Budget do
  Item(name :: String, euros :: Int, required :: Int)
  Heading(name :: String, parts :: List<Budget>)
end

let areas = ["schools", "roads", "libraries", "parks", "care", "waste", "fire"]

fn make_budget(id :: Int, items :: Int) -> Budget do
  let name = "${areas.get(id % 7)} ${id}"
  if items == 1 do
    let euros = 5000 + id * 7919 % 90000
    return Item(name, euros, euros * (id % 11) / 10)
  end
  let count = Math.min(items, 2 + id % 4)
  Heading(name, (0..count).map(fn k -> make_budget(id * 5 + k + 1, (items + k) / count) end))
end

fn total(Item(_, euros, _)) = euros
fn total(Heading(_, parts)) = parts.map(total).sum()

fn spare(Item(_, euros, required)) = euros - required
fn spare(Heading(_, parts)) = parts.map(spare).sum()

fn cut(budget :: Budget, saving :: Int) -> Budget do
  case budget do
    Item(name, euros, required) -> Item(name, Math.max(required, euros - saving), required)
    Heading(name, parts) ->
      let margins = parts.map(spare)
      let whole = Math.max(1, margins.sum())
      Heading(name, for (part, margin) in parts.zip(margins) do
        cut(part, saving * margin / whole)
      end)
  end
end

fn losses(before :: Budget, now :: Budget, path :: String) -> List<(Int, String)> do
  case (before, now) do
    (Heading(name, old), Heading(_, new)) -> old
      .zip(new)
      .flat_map(fn ((a, b)) -> losses(a, b, "${path}${name} / ") end)
    (Item(name, old, _), Item(_, new, _)) when new < old -> [(old - new, path <> name)]
    _ -> []
  end
end

fn outline(budget :: Budget, depth :: Int) -> List<String> do
  case budget do
    Heading(name, parts) when depth < 3 -> "${"  ".repeat(depth)}${name}: ${total(budget)}" ::
      parts.flat_map(fn part -> outline(part, depth + 1) end)
    _ -> []
  end
end

pub fn run(size :: Int) -> String do
  let budget = make_budget(2, size)
  let reduced = cut(budget, total(budget) * 8 / 100)
  let hardest = for (euros, path) in losses(budget, reduced, "").sort().reverse().take(8) do
    "${path} loses ${euros}"
  end
  ("saved ${total(budget) - total(reduced)}" :: outline(reduced, 0) ++ hardest).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
