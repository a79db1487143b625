struct Board do
  points :: Int
end

# The struct literal drops a field that a newer build has added.
@sharded service Room do
  fn init(_name :: String) = Board { points: 0 }

  # A literal that reads nothing of the state resets the fields of other builds.
  call Score() :: Int do |_|
    (Board { points: 1 }, 0)
  end
end
