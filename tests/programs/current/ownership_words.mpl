# `borrow` and `consume` before the type of a parameter have no effect, and are names elsewhere.
struct Conn do
  borrow :: Int
end

interface Reader do
  fn read(self, from :: borrow Conn, extra: consume Int) -> Int
end

impl Reader for Int do
  fn read(self, from :: borrow Conn, extra :: consume Int) -> Int = self + from.borrow + extra
end

fn peek(conn :: borrow Conn) -> Int = conn.borrow

fn add((a, b) :: consume (Int, Int), f :: borrow (Int) -> Int, g :: borrow Fun(Int) -> Int) do
  f(a) + g(b)
end

@python("len(text)") fn length(text :: borrow String) -> Int

service Store do
  fn init(start :: consume Int) -> Int = start

  call Add(conn :: borrow Conn) :: Int do |total|
    (total, total + conn.borrow)
  end
end

actor show(conn :: consume Conn) do
  println("actor ${conn.borrow}")
end

fn consume(items :: borrow List<Int>) = items.reverse()

fn rest(_ :: borrow as all) = borrow ++ all
fn rest([]) = []

fn labelled(options) = options

fn main() do
  let conn = Conn { borrow: 2 }
  let same = fn n :: consume Int -> n end
  println("${peek(conn)} ${1.read(conn, 3)} ${add((1, 2), same, same)} ${length("abc")}")
  println("${Store.add(Store.start(1), conn)}")
  let sizes = List.map([conn]) do |c :: borrow Conn|
    c.borrow
  end
  let borrow = [3]
  println("${sizes} ${0 :: consume([1, 2])} ${0 :: borrow} ${rest([1, 2])}")
  println("${labelled(key: consume([4, 5]))}")
  spawn(show, conn)
end
