# Assign pupils to schools by deferred acceptance, with priority for the nearest applicants.
struct Pupil do
  id :: Int
  home :: Int
  sibling_at :: Int?
  wishes :: List<Int>
end

struct Application do
  pupil :: Pupil
  choice :: Int
end

type Seats = Map<Int, List<Application>>

fn pupils(size :: Int, schools :: Int) -> List<Pupil> do
  for n in 0..size do
    let wishes = (0..4).map(fn k -> (n * n / 3 + k * (n % 5 + 1)) % schools end).uniq()
    let sibling_at = if n % 6 == 0 do
      Some(wishes.head())
    else
      None
    end
    Pupil {
      id: n,
      home: n * 7919 % (schools * 10),
      sibling_at: sibling_at,
      wishes: wishes
    }
  end
end

fn priority(pupil :: Pupil, school :: Int) -> (Int, Int, Int) do
  let tier = if pupil.sibling_at == Some(school) do
    0
  else
    1
  end
  (tier, Math.abs(pupil.home - school * 10), pupil.id)
end

fn assign(waiting :: List<Application>, seats :: Seats, capacity :: Int) -> Seats do
  case waiting do
    [] -> seats
    application :: rest -> case application.pupil.wishes.at(application.choice) do
      None -> assign(rest, seats, capacity)
      Some(school) ->
        let ranked = seats
          .get_or(school, [])
          .append(application)
          .sort_by(fn held -> priority(held.pupil, school) end)
        let refused = ranked.drop(capacity).map(fn held -> %{held | choice: held.choice + 1} end)
        assign(refused ++ rest, seats.put(school, ranked.take(capacity)), capacity)
    end
  end
end

pub fn run(size :: Int) -> String do
  let placed = pupils(size, size / 12 + 2)
    |> List.map(fn pupil ->
      Application {
        pupil: pupil,
        choice: 0
      }
    end)
    |> assign(%{}, 12)
    |> Map.values
    |> List.flatten
  let choices = placed.map(fn held -> held.choice end).frequencies()
  let lines = for (choice, count) in choices.to_list().sort() do
    "wish ${choice + 1}: ${count}"
  end
  "${lines.join(", ")}; ${size - placed.length()} without a place"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
