@sharded service Room do
  fn init(name :: String) = name

  call Share(parts :: Int) :: Int do |name|
    (name, parts)
  end
end
