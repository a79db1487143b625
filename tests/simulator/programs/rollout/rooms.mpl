struct Board do
  points :: Int
  bonus :: Int = 0
end

@sharded service Room do
  fn init(_name :: String) = Board { points: 0 }

  call Score() :: Int do |board|
    (%{board | bonus: board.bonus + 1}, board.bonus + 1)
  end
end

struct Tally do
  count :: Int
end

@sharded service Counter do
  fn init(_name :: String) = Tally { count: 0 }

  fn upgrade(count :: Int) = Tally { count: count }

  call Add() :: Int do |tally|
    (Tally { count: tally.count + 1 }, tally.count + 1)
  end
end

# This build cannot read the old state.
@sharded service Label do
  fn init(_name :: String) = ""

  call Touch() :: () do |state|
    (state, ())
  end
end
