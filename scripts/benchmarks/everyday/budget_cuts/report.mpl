# Reports on a budget.
from Budgets import total

pub fn losses(before :: Budget, now :: Budget, path :: String) -> List<(Int, String)> do
  case (before, now) do
    (Heading(name, old), Heading(_, new)) -> old
      .zip(new)
      .flat_map(fn ((a, b)) -> losses(a, b, "${path}${name} / ") end)
    (Item(name, old, _), Item(_, new, _)) when new < old -> [(old - new, path <> name)]
    _ -> []
  end
end

pub fn outline(budget :: Budget, depth :: Int) -> List<String> do
  case budget do
    Heading(name, parts) when depth < 3 -> "${"  ".repeat(depth)}${name}: ${total(budget)}" ::
      parts.flat_map(fn part -> outline(part, depth + 1) end)
    _ -> []
  end
end
