# Compress and decompress a document with Huffman coding.
type Tree do
  Leaf(String)
  Branch(Tree, Tree)
end

fn prose(size :: Int) -> String do
  let words = "the quick brown fox jumps over a lazy dog and then it sleeps".words()
  (0..size).map(fn n -> words.get((n * n + n / 3) % 13) end).join(" ")
end

fn combine(forest :: List<(Int, Tree)>) -> Tree do
  case forest.sort_by(fn ((weight, _)) -> weight end) do
    (a, left) :: (b, right) :: rest -> combine(rest.append((a + b, Branch(left, right))))
    [(_, tree)] -> tree
    [] -> panic("there is no text")
  end
end

fn codes(tree :: Tree, prefix :: String) -> Map<String, String> do
  case tree do
    Leaf(letter) -> %{letter => prefix}
    Branch(left, right) -> codes(left, prefix <> "0").merge(codes(right, prefix <> "1"))
  end
end

fn descend(Branch(left, _), "0") = left
fn descend(Branch(_, right), _) = right
fn descend(leaf, _) = leaf

fn unpack(bits :: String, root :: Tree) -> String do
  let (_, letters) = bits.chars().reduce((root, []), fn ((node, letters), bit) ->
    case descend(node, bit) do
      Leaf(letter) -> (root, letters.append(letter))
      branch -> (branch, letters)
    end
  end)
  letters.join("")
end

pub fn run(size :: Int) -> String do
  let letters = prose(size).chars()
  let tree = letters.frequencies().to_list().map(fn ((letter, count)) -> (count, Leaf(letter)) end)
    |> combine
  let table = codes(tree, "")
  let bits = letters.map(fn letter -> table.get(letter) end).join("")
  "${bits.length()} bits, from ${bits.slice(0, 40)}: ${unpack(bits, tree)}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
