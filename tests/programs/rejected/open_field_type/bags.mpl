pub struct Bag<T> do
  label :: T
  items :: List
  counts :: List
end

pub type Slot do
  Filled(Option)
end

pub fn total(bag :: Bag<String>) -> Int = bag.counts.sum()
