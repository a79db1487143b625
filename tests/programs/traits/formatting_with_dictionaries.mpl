# An impl that needs its type arguments also formats a value inside a collection or a field.
interface Currency do
  fn code() -> String
end

struct Eur do
end

struct Usd do
end

impl Currency for Eur do
  fn code() = "EUR"
end

impl Currency for Usd do
  fn code() = "USD"
end

struct Money<C> do
  cents :: Int
end deriving(Eq, Ord, Hash)

impl Display for Money where C: Currency do
  fn to_string(self) = "${self.cents} ${C.code()}"
end

struct Ledger<N> do
  entries :: List<N>
end deriving()

impl Display for Ledger do
  fn to_string(self) = "total ${self.entries.sum()}"
end

impl Debug for Ledger do
  fn inspect(self) = "Ledger(${self.entries.sum()})"
end

struct Trade<A, B> do
  sold :: A
  bought :: List<B>
  note :: String
end

struct Plain<A> do
  value :: A
end deriving(Display, Debug)

type Chain<T> do
  End
  Link(T, Chain<T>)
  Rate(Money<Eur>, Money<Usd>)
end

fn listed<T>(value :: T) = "${[value]} ${Trade { sold: value, bought: [value], note: "n" }}"

fn shown<T>(value :: T) -> String where T: Display = value.to_string()

actor printer(owner :: Pid<String>, first) do
  send(owner, "${Some(first)}")
end

fn main() do
  let euro :: Money<Eur> = Money { cents: 5 }
  let dollar :: Money<Usd> = Money { cents: 7 }
  let outcome :: Money<Eur> ! Money<Usd> = Err(dollar)
  println(
    "${[euro, euro]} ${(euro, 1, dollar)} ${%{euro => [dollar]}} ${outcome} ${[Some(euro), None]}"
  )
  println("${Set.from_list([euro])} ${Queue.new().push(dollar)} ${[euro].tail()}")
  println(
    "${Trade { sold: euro, bought: [dollar], note: "spot" }} ${Link(dollar, Rate(euro, dollar))}"
  )
  println(
    "${[euro].to_string()} ${shown([dollar])} ${Plain { value: euro }} ${Plain { value: euro }.inspect()}"
  )
  println("${listed(euro)} ${listed([dollar])} ${listed(1)}")
  let empty :: Ledger<Decimal> = Ledger { entries: [] }
  println("${listed(Ledger { entries: [0.5, 0.25] })} ${[empty]} ${[empty].inspect()}")
  let long = List.reduce(List.collect(0..20000), End, fn (chain, _) -> Link(euro, chain) end)
  println("${"${long}".length()}")
  println(String.from(IO.inspect([euro], "prices")))
  spawn(printer, self(), [euro])
  receive do
    text -> println(text)
  end
end
