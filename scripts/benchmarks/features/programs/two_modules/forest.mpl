# Disjoint sets, as a list with the parent of each item.
pub fn create(size :: Int) -> List<Int> = (0..size).to_list()

fn root(parents :: List<Int>, item :: Int) -> (List<Int>, Int) do
  let parent = parents.get(item)
  if parent == item do
    (parents, item)
  else
    let above = parents.get(parent)
    root(parents.set(item, above), above)
  end
end

pub fn join(parents :: List<Int>, a :: Int, b :: Int) -> List<Int> do
  let (parents, first) = root(parents, a)
  let (parents, second) = root(parents, b)
  parents.set(first, second)
end

pub fn count(parents :: List<Int>) -> Int do
  parents.enumerate().count(fn ((item, parent)) -> item == parent end)
end
