# Insert keys into a generic binary search tree, look them up and list them in order.
type Tree<K> do
  Leaf
  Branch(Tree<K>, K, Tree<K>)
end

fn insert<K>(tree :: Tree<K>, key :: K) -> Tree<K> where K: Ord do
  case tree do
    Leaf -> Branch(Leaf, key, Leaf)
    Branch(left, here, right) when key < here -> Branch(insert(left, key), here, right)
    Branch(left, here, right) when key > here -> Branch(left, here, insert(right, key))
    _ -> tree
  end
end

fn has<K>(tree :: Tree<K>, key :: K) -> Bool where K: Ord do
  case tree do
    Leaf -> false
    Branch(left, here, _) when key < here -> has(left, key)
    Branch(_, here, right) when key > here -> has(right, key)
    _ -> true
  end
end

fn in_order<K>(tree :: Tree<K>) -> List<K> do
  case tree do
    Leaf -> []
    Branch(left, here, right) -> in_order(left) ++ [here] ++ in_order(right)
  end
end

fn run(n :: Int) -> String do
  let tree = (0..n).reduce(Leaf, fn tree, i -> insert(tree, i * 40503 % 65536) end)
  let keys = in_order(tree)
  "${(0..n).filter(fn i -> has(tree, i * 7 % 65536) end).length()} ${keys.get(n / 2)}"
end

fn main() = println(run(Env.args().head().to_int().unwrap()))
