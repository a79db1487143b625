# The interpreter of shunting orders.
from Yards import pull, push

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

pub fn step(yard :: Yard, line :: String) -> Yard do
  case obey(yard, line) do
    Ok(next) -> next
    Err(reason) -> %{yard | refused: yard.refused.append(reason)}
  end
end
