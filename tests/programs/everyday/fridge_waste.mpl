# Simulate a FIFO fridge, and compare waste and shortages for several shopping frequencies.
struct Food do
  name :: String
  keeps :: Int
  portions :: Int
  appetite :: Int
end

struct Pack do
  expires :: Int
  left :: Int
end

struct Shelf do
  packs :: List<Pack>
  wasted :: Int
  missed :: Int
end

let foods = [
  ("milk", 6, 5, 3),
  ("salad", 3, 4, 2),
  ("cheese", 14, 10, 2),
  ("fish", 2, 2, 1),
  ("eggs", 20, 6, 2)
]
  |> List.map(fn ((name, keeps, portions, appetite)) ->
    Food {
      name: name,
      keeps: keeps,
      portions: portions,
      appetite: appetite
    }
  end)

fn portions(packs :: List<Pack>) -> Int = packs.map(fn pack -> pack.left end).sum()

fn clear_out(shelf :: Shelf, day :: Int) -> Shelf do
  let (bad, good) = shelf.packs.partition(fn pack -> pack.expires < day end)
  %{shelf | packs: good, wasted: shelf.wasted + portions(bad)}
end

fn shop(shelf :: Shelf, food :: Food, day :: Int, interval :: Int) -> Shelf do
  let needed = Math.max(0, food.appetite * interval - portions(shelf.packs))
  let pack = Pack {
    expires: day + food.keeps,
    left: food.portions
  }
  %{shelf | packs: shelf.packs ++ List.repeat(pack, (needed + food.portions - 1) / food.portions)}
end

fn eat(shelf :: Shelf, wanted :: Int) -> Shelf do
  case shelf.packs do
    [] -> %{shelf | missed: shelf.missed + wanted}
    pack :: rest when pack.left > wanted -> %{shelf |
      packs: %{pack | left: pack.left - wanted} :: rest
    }
    pack :: rest -> eat(%{shelf | packs: rest}, wanted - pack.left)
  end
end

fn simulate(food :: Food, interval :: Int, days :: Int) -> Shelf do
  (0..days).to_list().reduce(
    Shelf {
      packs: [],
      wasted: 0,
      missed: 0
    },
    fn shelf, day ->
      let fresh = clear_out(shelf, day)
      let stocked = if day % interval == 0 do
        shop(fresh, food, day, interval)
      else
        fresh
      end
      eat(stocked, (day * day / 3 + food.keeps) % (2 * food.appetite + 1))
    end
  )
end

pub fn run(size :: Int) -> String do
  let lines = for interval in [2, 4, 7] do
    let results = for food in foods do
      let shelf = simulate(food, interval, size)
      "${food.name} ${shelf.wasted} wasted, ${shelf.missed} missed"
    end
    "every ${interval} days: ${results.join("; ")}"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
