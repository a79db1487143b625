# Interpret shunting orders for a freight yard: pull wagons, push them and dispatch trains.
struct Yard do
  tracks :: Map<String, List<String>>
  engine :: List<String>
  trains :: List<String>
  refused :: List<String>
end

let track_length = 14

let sidings = ["north", "south", "docks"]

fn orders_for(n :: Int) -> List<String> do
  let count = 3 + n % 4
  let wagons = (0..count).map(fn k -> "W${n * 10 + k}" end)
  let pushes = for k in 0..3 do
    "push ${[1, count - 2, 1].get(k)} to ${sidings.get((n * n + k * (1 + n % 2)) % 3)}"
  end
  let last = case n % 13 do
    0 -> "pull 9 from entry"
    7 -> "wait for signal"
    _ -> "depart ${sidings.get(n % 3)}"
  end
  ["arrive entry ${wagons.join(" ")}", "pull ${count} from entry"] ++ pushes.append(last)
end

fn pull(yard :: Yard, track :: String, count :: Int) -> Yard ! String do
  let standing = yard.tracks.get(track)
  if count > standing.length() do
    return Err("too few wagons on ${track}")
  end
  let tracks = yard.tracks.put(track, standing.drop(count))
  Ok(%{yard | tracks: tracks, engine: yard.engine ++ standing.take(count)})
end

fn push(yard :: Yard, track :: String, count :: Int) -> Yard ! String do
  let standing = yard.tracks.get(track)
  let kept = yard.engine.length() - count
  if kept < 0 or standing.length() + count > track_length do
    return Err("cannot push to ${track}")
  end
  let tracks = yard.tracks.put(track, yard.engine.drop(kept) ++ standing)
  Ok(%{yard | tracks: tracks, engine: yard.engine.take(kept)})
end

fn obey(yard :: Yard, line :: String) -> Yard ! String do
  case line.words() do
    "arrive" :: track :: wagons -> Ok(%{yard |
      tracks: yard.tracks.put(track, yard.tracks.get(track) ++ wagons)
    })
    ["pull", count, "from", track] -> pull(yard, track, count.to_int().ok_or("unknown order")?)
    ["push", count, "to", track] -> push(yard, track, count.to_int().ok_or("unknown order")?)
    ["depart", track] ->
      let train = "${track}: ${yard.tracks.get(track).join("-")}"
      Ok(%{yard | tracks: yard.tracks.put(track, []), trains: yard.trains.append(train)})
    _ -> Err("unknown order")
  end
end

fn step(yard :: Yard, line :: String) -> Yard do
  case obey(yard, line) do
    Ok(next) -> next
    Err(reason) -> %{yard | refused: yard.refused.append(reason)}
  end
end

pub fn run(size :: Int) -> String do
  let script = (0..size).map(orders_for).flatten().join("\n")
  let tracks = Map.from_list(("entry" :: sidings).map(fn name -> (name, []) end))
  let yard = script.lines().reduce(
    Yard {
      tracks: tracks,
      engine: [],
      trains: [],
      refused: []
    },
    step
  )
  let refusals = for {reason, count} in yard.refused.frequencies() do
    "${count} times ${reason}"
  end
  let summary = "${yard.trains.length()} trains, ${yard.engine.length()} wagons left on the engine"
  (summary :: yard.trains.drop(yard.trains.length() - 5) ++ refusals).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
