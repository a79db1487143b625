# Short named functions are inlined into the loops that call them, unless they are recursive or
# nested too deeply.

struct Node do
  value :: Int
  children :: List<Node>
end

fn add(total, node) = List.reduce(node.children, total + node.value, add)

fn names(node :: Node) -> List<String> do
  ["${node.value}"] ++ List.flat_map(node.children, names)
end

fn even_sum(total, node) = List.reduce(node.children, total + node.value, odd_sum)

fn odd_sum(total, node) = List.reduce(node.children, total - node.value, even_sum)

fn in_0(xs :: List<Int>) -> List<Int> = xs

fn in_1(xs :: List<Int>) -> List<Int> = List.flat_map([xs], in_0)

fn in_2(xs :: List<Int>) -> List<Int> = List.flat_map([xs], in_1)

fn in_3(xs :: List<Int>) -> List<Int> = List.flat_map([xs], in_2)

fn in_4(xs :: List<Int>) -> List<Int> = List.flat_map([xs], in_3)

fn in_5(xs :: List<Int>) -> List<Int> = List.flat_map([xs], in_4)

fn in_6(xs :: List<Int>) -> List<Int> = List.flat_map([xs], in_5)

fn in_7(xs :: List<Int>) -> List<Int> = List.flat_map([xs], in_6)

fn in_8(xs :: List<Int>) -> List<Int> = List.flat_map([xs], in_7)

fn in_9(xs :: List<Int>) -> List<Int> = List.flat_map([xs], in_8)

fn in_10(xs :: List<Int>) -> List<Int> = List.flat_map([xs], in_9)

fn in_11(xs :: List<Int>) -> List<Int> = List.flat_map([xs], in_10)

fn in_12(xs :: List<Int>) -> List<Int> = List.flat_map([xs], in_11)

fn in_13(xs :: List<Int>) -> List<Int> = List.flat_map([xs], in_12)

fn in_14(xs :: List<Int>) -> List<Int> = List.flat_map([xs], in_13)

fn in_15(xs :: List<Int>) -> List<Int> = List.flat_map([xs], in_14)

fn in_16(xs :: List<Int>) -> List<Int> = List.flat_map([xs], in_15)

fn in_17(xs :: List<Int>) -> List<Int> = List.flat_map([xs], in_16)

fn in_18(xs :: List<Int>) -> List<Int> = List.flat_map([xs], in_17)

fn in_19(xs :: List<Int>) -> List<Int> = List.flat_map([xs], in_18)

fn in_20(xs :: List<Int>) -> List<Int> = List.flat_map([xs], in_19)

fn in_21(xs :: List<Int>) -> List<Int> = List.flat_map([xs], in_20)

fn in_22(xs :: List<Int>) -> List<Int> = List.flat_map([xs], in_21)

fn in_23(xs :: List<Int>) -> List<Int> = List.flat_map([xs], in_22)

fn in_24(xs :: List<Int>) -> List<Int> = List.flat_map([xs], in_23)

fn in_25(xs :: List<Int>) -> List<Int> = List.flat_map([xs], in_24)

fn main() do
  let leaf = Node {
    value: 2,
    children: []
  }
  let tree = Node {
    value: 1,
    children: [
      leaf,
      Node {
        value: 3,
        children: [leaf]
      }
    ]
  }
  println("${add(0, tree)} ${names(tree)} ${[tree, tree].reduce(0, add)}")
  println("${even_sum(0, tree)} ${[tree].reduce(0, odd_sum)} ${[[1, 2], [3]].flat_map(in_25)}")
end
