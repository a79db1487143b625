@sharded service Counter do
  fn init(_name :: String) = 0

  call Add() :: Int do |count|
    (count + 1, count + 1)
  end
end

@sharded service Label do
  fn init(_name :: String) = 0

  call Touch() :: () do |state|
    (state, ())
  end
end
