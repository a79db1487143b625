# Simulate the daily spread of an epidemic through contacts, with temporary immunity.
type Health do
  Healthy
  Ill(days_left :: Int)
  Immune(days_left :: Int)
end

struct Person do
  contacts :: List<Int>
  resistance :: Int
  health :: Health
end

fn is_ill(person :: Person) -> Bool do
  case person.health do
    Ill(_) -> true
    _ -> false
  end
end

fn tomorrow(person :: Person, town :: List<Person>, day :: Int) -> Health do
  case person.health do
    Ill(1) -> Immune(9)
    Ill(days) -> Ill(days - 1)
    Immune(1) -> Healthy
    Immune(days) -> Immune(days - 1)
    Healthy ->
      let exposure = person.contacts.count(fn other -> is_ill(town.get(other)) end)
      if exposure * 25 > (person.resistance + day * 37) % 100 do
        Ill(5)
      else
        Healthy
      end
  end
end

fn population(size :: Int) -> List<Person> do
  for n in 0..size do
    let health = if n % 40 == 0 do
      Ill(5)
    else
      Healthy
    end
    let contacts = [1, 2, 11, n * 3 + 5].map(fn offset -> (n + offset) % size end)
    Person {
      contacts: contacts,
      resistance: n * 7919 % 100,
      health: health
    }
  end
end

pub fn run(size :: Int) -> String do
  let (_, curve) = (0..40).to_list().reduce((population(size), []), fn ((town, curve), day) ->
    let next = town.map(fn person -> %{person | health: tomorrow(person, town, day)} end)
    (next, curve.append(next.count(is_ill)))
  end)
  let peak = curve.max().unwrap()
  "peak of ${peak} on day ${curve.index_of(peak).unwrap()}: ${curve}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
