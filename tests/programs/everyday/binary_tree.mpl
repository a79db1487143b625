# Build a binary search tree by insertion, and measure it recursively.
type Tree do
  Leaf
  Node(Tree, Int, Tree)
end

fn insert(Leaf, item) = Node(Leaf, item, Leaf)
fn insert(Node(left, here, right), item) when item < here = Node(insert(left, item), here, right)
fn insert(Node(left, here, right), item) = Node(left, here, insert(right, item))

fn depth(Leaf) = 0
fn depth(Node(left, _, right)) = 1 + Math.max(depth(left), depth(right))

fn sum(Leaf) = 0
fn sum(Node(left, here, right)) = sum(left) + here + sum(right)

fn items(Leaf) = []
fn items(Node(left, here, right)) = items(left) ++ here :: items(right)

pub fn run(size :: Int) -> String do
  let numbers = for n in 0..size do
    n * 7919 % 10007
  end
  let tree = numbers.reduce(Leaf, insert)
  "${depth(tree)} deep, ${sum(tree)} in all, the least is ${items(tree).head()}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
