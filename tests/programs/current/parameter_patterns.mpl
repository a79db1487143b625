# After `::`, a lowercase name, `_` or `[` starts the rest of a list, and anything else a type.
fn size([]) = 0
fn size(_ :: more) = 1 + size(more)

fn sum(head :: rest :: List<Int>) -> Int = head + sum(rest)
fn sum([] :: List<Int>) = 0

fn shape(_ :: []) = "one"
fn shape(a :: [b]) when a == b = "twins"
fn shape(0 :: 1 :: _rest) = "counts"
fn shape(_ :: _ :: _ :: _) = "many"
fn shape(_) = "other"

fn both(x as y) = x + y

fn typed(x as y :: Float) = x * y

fn either(a | a) = a

fn whole(head :: _ as all :: List<String>) = "${head} of ${all}"
fn whole([]) = "none"

fn pair((a, b) as both :: (Int, Int), step :: (Int) -> Int) = "${step(a + b)} ${both}"

fn small(1 | 2 :: Int) = true
fn small(_) = false

# A type parameter stays a type, even in lowercase.
fn same<a>(x :: a) -> a do
  let copy = fn y :: a -> y end
  copy(x)
end

fn tail(_ :: a) = a
fn tail([]) = []

fn apply(value, f) = f(value)

fn main() do
  println("${size([1, 2, 3])} ${sum([1, 2, 3])}")
  println("${[[1], [2, 2], [0, 1], [3, 2, 1], []].map(shape)}")
  println("${both(2)} ${typed(1.5)} ${either("a")} ${whole(["a", "b"])}")
  println("${pair((1, 2), fn n -> n * 2 end)} ${small(2)} ${small(3)}")
  println("${same("s")} ${same(1)} ${tail([1, 2])}")
  let first = fn head :: _ -> head | [] -> 0 end
  let second = fn [] -> 0 | _ :: [] -> 0 | _ :: next :: _ :: List<Int> -> next end
  let double = fn x as y -> x + y end
  let enclosed = fn (head :: rest, a | a) -> head + size(rest) + a end
  println("${first([7])} ${first([])} ${second([1, 2])} ${double(4)} ${enclosed([1, 2], 3)}")
  let trailing = apply([5, 6]) do |head :: rest as all :: List<Int>|
    "${head} ${rest} ${all}"
  end
  println(trailing)
end
