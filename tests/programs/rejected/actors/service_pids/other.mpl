service Till do
  fn init() = 1

  call Total() :: Int do |n|
    (n, n)
  end
end

pub fn open() = Till.start()
