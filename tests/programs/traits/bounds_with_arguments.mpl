interface Handles<E> do
  fn handle(self, event :: E) -> Self
end

struct Total do
  n :: Int
end

impl Handles<Int> for Total do
  fn handle(self, event) = Total { n: self.n + event }
end

impl Handles<String> for Total do
  fn handle(self, event) = Total { n: self.n + event.length() * 100 }
end

impl From<Int> for Total do
  fn from(n) = Total { n }
end

impl TryFrom<String> for Total do
  fn try_from(text) = String.to_int(text).map(fn n -> Total { n } end).ok_or("not a number")
end

fn both<M, A, B>(model :: M, a :: A, b :: B) -> M where M: Handles<A>, M: Handles<B> do
  model.handle(b).handle(a).handle(a)
end

fn fixed<M>(model :: M) -> M where M: Handles<Int>, M: Handles<String> = model
  .handle("ab")
  .handle(1)

fn convert<A, B>(items :: List<A>) -> List<B> where B: From<A> = items.map(fn a -> B.from(a) end)

fn by_into<A, B>(value :: A) -> B where B: From<A> = value.into()

fn by_bound<A, B>(value :: A) -> B where A: Into<B> = value.into()

fn parsed<B>(text :: String) -> B ! String where B: TryFrom<String> = B.try_from(text)

fn checked(n :: Int) -> Int ! Int = if n > 0 do
  Ok(n)
else
  Err(n)
end

fn doubled<E>(n :: Int) -> Int ! E where E: From<Int> = Ok(checked(n)? * 2)

struct Logged<M> do
  inner :: M
end

impl Handles<E> for Logged where M: Handles<E> do
  fn handle(self, event) = Logged { inner: self.inner.handle(event) }
end

impl From<Bool> for Total do
  fn from(_flag) = Total { n: -1 }
end

fn first<B>() -> List<B> where B: From<Int> = [B.from(1)]

fn appended<A, B>(items :: List<B>, item :: A) -> List<B> where B: From<A> = items.append(
  B.from(item)
)

fn main() do
  let mixed :: List<Total> = appended(appended(first(), true), Total { n: 5 })
  println("${mixed} ${fixed(Logged { inner: Total { n: 0 } })}")
  println("${both(Total { n: 0 }, 1, "a")} ${both(Total { n: 0 }, 1, 2)} ${fixed(Total { n: 0 })}")
  let totals :: List<Total> = convert([1])
  let floats :: List<Float> = convert([1])
  let texts :: List<String> = convert([true])
  let total :: Total = by_into(2)
  let other :: Total = by_bound(3)
  println("${totals} ${floats} ${texts} ${total} ${other}")
  let good :: Total ! String = parsed("4")
  let failure :: Int ! Total = doubled(-1)
  println("${good} ${failure}")
end
