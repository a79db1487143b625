pub struct Point do
  z :: Int
end
