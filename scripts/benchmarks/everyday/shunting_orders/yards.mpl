# A freight yard and its moves.
pub struct Yard do
  tracks :: Map<String, List<String>>
  engine :: List<String>
  trains :: List<String>
  refused :: List<String>
end

let track_length = 14

pub fn pull(yard :: Yard, track :: String, count :: Int) -> Yard ! String do
  let standing = yard.tracks.get(track)
  if count > standing.length() do
    return Err("too few wagons on ${track}")
  end
  let tracks = yard.tracks.put(track, standing.drop(count))
  Ok(%{yard | tracks: tracks, engine: yard.engine ++ standing.take(count)})
end

pub fn push(yard :: Yard, track :: String, count :: Int) -> Yard ! String do
  let standing = yard.tracks.get(track)
  let kept = yard.engine.length() - count
  if kept < 0 or standing.length() + count > track_length do
    return Err("cannot push to ${track}")
  end
  let tracks = yard.tracks.put(track, yard.engine.drop(kept) ++ standing)
  Ok(%{yard | tracks: tracks, engine: yard.engine.take(kept)})
end
