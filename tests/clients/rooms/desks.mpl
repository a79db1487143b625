@sharded service Desk do
  fn init(_name :: String) = 0

  call Add() :: Int do |count|
    (count + 1, count + 1)
  end
end
