# Names added to the standard library do not affect a program that defines the same names.
struct Door do
  n :: Int
end

struct Box do
  n :: Int
end

interface Changes do
  fn update(self) -> Int
  fn sum(self) -> Int
end

impl Changes for Door do
  fn update(self) = self.n + 1
  fn sum(self) = self.n
end

impl Changes for Box do
  fn update(self) = self.n + 2
  fn sum(self) = 2 * self.n
end

fn snd(p) = p.second()

fn size(it) = it.count() + 1

fn uniq(xs :: List<Int>) -> Int = List.length(xs)

fn is_empty(s :: String) -> String = "own ${s}"

fn main() do
  let f = fn x -> x.update() end
  println("${f(Door { n: 1 })} ${f(Box { n: 1 })}")
  let g = fn x -> x.sum() end
  println("${g(Door { n: 1 })} ${g(Box { n: 1 })} ${g([4, 5])}")
  println("${snd((1, "b"))} ${size(Iter.from([7, 8]))}")
  println("${uniq([1, 1])} ${is_empty("a")} ${[1, 1].uniq()}")
end
