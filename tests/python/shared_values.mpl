# Collections that several Python threads reach, each by another route.

struct Point do
  x :: Int
  y :: Int
end

fn numbers() -> Map<Int, Int> = Map.from_list(for n in 0..20 do
  (n, n)
end)

let table = numbers()

let grid = Map.from_list(for n in 0..20 do
  (
    Point {
      x: n,
      y: n
    },
    n
  )
end)

let members = Set.from_list(table.keys())

let items = 0 :: table.keys()

fn is_private(shared :: Map<Int, Int>, n :: Int) -> Bool do
  let own = shared.put(-1, n).delete(0)
  own.get(-1) == n and own.size() == 20 and not shared.has_key(-1) and shared.has_key(0)
end

pub fn constant_map(n :: Int) -> Bool = is_private(table, n)

pub fn struct_keys(n :: Int) -> Bool do
  let key = Point {
    x: -1,
    y: -1
  }
  grid.put(key, n).get(key) == n and not grid.has_key(key)
end

pub fn constant_set(n :: Int) -> Bool = members.add(-1 - n).size() == 21 and members.size() == 20

pub fn constant_list(n :: Int) -> Bool = (n :: items).head() == n and items.append(n).last() == n

pub fn loop(n :: Int) -> Bool do
  List.reduce([-1, -2], table, fn own, key -> own.put(key, n) end).values().drop(20) == [n, n]
end

pub fn closure() -> Fun(Int) -> Bool do
  let captured = numbers()
  fn (n) -> is_private(captured, n) end
end

pub struct Settings do
  options :: Map<Int, Int>
end

pub fn settings() -> Settings = Settings { options: numbers() }

pub fn field(settings :: Settings, n :: Int) -> Bool = is_private(settings.options, n)

service Keeper do
  fn init() -> Map<Int, Int> = numbers()

  call Share(n :: Int) :: Settings do |options|
    (options.put(1, n), Settings { options })
  end
end
