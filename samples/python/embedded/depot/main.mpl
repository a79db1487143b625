# A named service that publishes each change of its stock.
pub fn levels() -> Group<Int> = Group.of("levels")

service Stock do
  fn init(count :: Int) = count

  call Take(count :: Int) :: Int do |left|
    Group.publish(levels(), left - count)
    (left - count, left - count)
  end
end

pub fn stock() -> Name<Stock> = Name.of("stock")

pub fn open_stock() = Name.register(stock(), Stock.start(10))
