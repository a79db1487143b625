struct Board do
  points :: Int
end

# The struct literal drops a field that a newer build has added.
@sharded service Room do
  fn init(_name :: String) = Board { points: 0 }

  call Score() :: Int do |board|
    (Board { points: board.points + 1 }, 0)
  end
end
