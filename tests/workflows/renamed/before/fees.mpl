pub struct Fee do
  cents :: Int
end
