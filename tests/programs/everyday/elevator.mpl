# Simulate an elevator that continues in one direction while it has requests there.
struct Rider do
  called :: Int
  from :: Int
  to :: Int
end

struct Lift do
  floor :: Int
  direction :: Int
  waiting :: List<Rider>
  inside :: List<Rider>
  trips :: List<Int>
end

fn arrive(lift :: Lift, time :: Int) -> Lift do
  if time % 3 != 0 do
    return lift
  end
  let from = time * 7919 % 101 % 12
  let rider = Rider {
    called: time,
    from: from,
    to: (from + 1 + time * 31 % 11) % 12
  }
  %{lift | waiting: lift.waiting.append(rider)}
end

fn unload(lift :: Lift, time :: Int) -> Lift do
  let (leaving, staying) = lift.inside.partition(fn rider -> rider.to == lift.floor end)
  %{lift | inside: staying, trips: lift.trips ++ leaving.map(fn rider -> time - rider.called end)}
end

fn load(lift :: Lift) -> Lift do
  let (here, elsewhere) = lift.waiting.partition(fn rider -> rider.from == lift.floor end)
  let room = 6 - lift.inside.length()
  %{lift | inside: lift.inside ++ here.take(room), waiting: elsewhere ++ here.drop(room)}
end

fn move(lift :: Lift) -> Lift do
  let goals = lift.inside.map(fn rider -> rider.to end)
    ++ lift.waiting.map(fn rider -> rider.from end)
  if goals.any(fn goal -> (goal - lift.floor) * lift.direction > 0 end) do
    %{lift | floor: lift.floor + lift.direction}
  else
    %{lift | direction: -lift.direction}
  end
end

pub fn run(size :: Int) -> String do
  let start = Lift {
    floor: 0,
    direction: 1,
    waiting: [],
    inside: [],
    trips: []
  }
  let lift = (0..size).to_list().reduce(start, fn (lift, time) ->
    lift
      |> arrive(time)
      |> unload(time)
      |> load
      |> move
  end)
  let trips = "${lift.trips.length()} trips in ${lift.trips.sum()} ticks"
  let slowest = lift.trips.max().unwrap_or(0)
  "${trips}, slowest ${slowest}; ${lift.waiting.length()} wait, lift at ${lift.floor}"
end

fn main() do
  println(run(Env.args().head().to_int().unwrap()))
end
