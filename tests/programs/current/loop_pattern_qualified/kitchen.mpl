pub struct Cup do
  size :: Int
end

pub fn cups() = [Cup { size: 1 }, Cup { size: 2 }]
