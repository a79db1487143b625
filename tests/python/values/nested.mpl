# Nested values on each route between Mesh and Python.

pub struct Customer do
  consent :: Bool?
  since :: DateTime
  tags :: List<Atom> = [:new]
end

pub struct Box<T> do
  value :: T
end

pub struct Team do
  members :: List<Customer>
end

pub struct Patch do
  age :: Option<Option<Int>>
  extra :: Json?
end deriving(Eq)

pub type Chain do
  End
  Link(Int?, Chain)
end

pub struct Secret do
  number :: Int
end deriving(Eq)

impl Debug for Secret do
  fn inspect(self) = "hidden"
end

impl Add for Secret do
  fn add(self, other) = Secret { number: self.number + other.number }
end

pub struct Channel do
  groups :: List<Group<Int?>>
  format :: Fun(Int?) -> Atom?
end deriving()

@python("f(value)", :here) fn apply<T>(f :: Python, value :: T) -> T
@python("f(customer)") fn in_thread(f :: Python, customer :: Customer) -> Customer
@python("f(get())") fn by_callback(f :: Python, get :: Fun() -> Customer) -> Customer
@python("map(f, customers)") fn by_iter(f :: Python, customers :: List<Customer>) -> Iter<Customer>

fn apply_to_some(f, value) = apply(f, Some(value))

pub fn generic(f :: Python, at :: DateTime) -> Bool = apply_to_some(f, [at]) == Some([at])

pub fn routes(f :: Python, customer :: Customer) -> List<Customer> do
  let items = List.collect(by_iter(f, [customer]))
  [apply(f, customer), in_thread(f, customer), by_callback(f, fn -> customer end)] ++ items
end

pub fn before_and_after(f :: Python, team :: Team) -> (Team, Team) = (team, apply(f, team))

pub fn refuse(customer :: Customer) -> Int ! Customer = Err(customer)

pub fn tell(to :: Pid, customer :: Customer) = send(to, (customer, :hello))

pub fn tell_time(to :: Pid<DateTime?>, at :: DateTime) = send(to, Some(at))

pub fn unbox(box :: Box<DateTime?>) -> DateTime? = box.value

pub fn boxed(at :: DateTime?) -> Box<DateTime?> = Box { value: at }

pub fn identity(value) = value

pub fn show(patch :: Patch) -> String = "${patch.age} ${patch.extra}"

pub fn chain(n :: Int, rest :: Chain) -> Chain = if n == 0 do
  rest
else
  chain(n - 1, Link(Some(n), rest))
end

pub fn documents(items :: List<Json>) -> Set<Json> = Set.from_list(items)

pub fn channel() -> Channel = Channel {
  groups: [Group.of("news")],
  format: fn n -> Option.map(n, fn _ -> :some end) end
}

pub struct Upload do
  outcome :: Result<List<String>, List<String>>
end

pub fn outcome_text(upload :: Upload) -> String = "${upload.outcome}"
