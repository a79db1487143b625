# A view gets the state that is about to be stored, so it must not update that in place. Its panic
# fails the turn, in a process as well as inline.
struct Tally do
  owner :: String
  count :: Int
end deriving(Row)

struct Share do
  percent :: Int
end deriving(Row)

fn padded(items :: List<Int>, n :: Int) -> List<Int> do
  if n == 0 do
    items
  else
    padded(List.append(items, 0), n - 1)
  end
end

@entity service Basket do
  fn init(_owner :: String) -> List<Int> = []

  call Add(n :: Int) :: List<Int> do |items|
    (List.append(items, n), items)
  end

  @index(owner, count)
  fn view([]) -> Tally? = None
  fn view(items) do
    let weight = 6 / List.last(items)
    let count = weight * List.length(padded(items, 2))
    Some(Tally {
      owner: Service.key(),
      count
    })
  end
end

@entity service Cake do
  call Cut(guests :: Int) :: Int do |before|
    (guests, before)
  end

  fn view(guests) = Share { percent: 100 / guests }
end

fn main() do
  println("${Basket.add("ann", 1)} ${Basket.add("ann", 2)}")
  println("${Result.is_err(Service.attempt(fn -> Basket.add("ann", 0) end))}")
  println("${Basket.add("ann", 3)}")
  println("${Cake.cut(4)} ${Result.is_err(Service.attempt(fn -> Cake.cut(0) end))} ${Cake.cut(2)}")
end
