@stored("Shop.Basket") @entity service Cart do
  fn init(_number :: Int) = 0

  call Add() :: Int do |count|
    (count + 1, count + 1)
  end
end
