# Only the methods that a workflow calls count, although its dictionary holds all of them.
interface Item do
  fn price(self) -> Int
  fn save(self) -> Int
end

impl Item for Int do
  fn price(self) = self
  fn save(self) = Timer.now_ms()
end

fn total(items) = items.map(fn item -> item.price() end).sum()

fn saved(item) = item.save()

@workflow fn good(n :: Int) -> Int = total([n])

@workflow fn bad(n :: Int) -> Int = saved(n)

fn main() = ()
