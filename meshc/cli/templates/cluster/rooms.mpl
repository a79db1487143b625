# Each room commits its scores to the store before it replies, so they survive a crash.
@entity service Room do
  fn init(_name :: String) -> Map<String, Int> = %{}

  call Score(player :: String) :: Int do |scores|
    let points = scores.get_or(player, 0) + 1
    (scores.put(player, points), points)
  end

  call Scores() :: Map<String, Int> do |scores|
    (scores, scores)
  end
end
