struct Bidding do
  bids :: Int = 0
end

@sharded service Lot do
  fn init(_id :: Int) = Bidding {}

  call Bid() :: Int do |lot|
    (%{lot | bids: lot.bids + 1}, lot.bids + 1)
  end
end
