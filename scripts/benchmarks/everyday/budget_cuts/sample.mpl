# A sample budget.
import Budgets

let areas = ["schools", "roads", "libraries", "parks", "care", "waste", "fire"]

pub fn make_budget(id :: Int, items :: Int) -> Budget do
  let name = "${areas.get(id % 7)} ${id}"
  if items == 1 do
    let euros = 5000 + id * 7919 % 90000
    return Item(name, euros, euros * (id % 11) / 10)
  end
  let count = Math.min(items, 2 + id % 4)
  Heading(name, (0..count).map(fn k -> make_budget(id * 5 + k + 1, (items + k) / count) end))
end
