# Messages and pids of the wrong type, and names and groups whose type is unknown.

service A do
  fn init() = 0

  call Get() :: Int do |n|
    (n, n)
  end
end

service B do
  fn init() = 0

  call Get() :: Int do |n|
    (n, n)
  end
end

fn a() -> Name<A> = Name.of("a")

fn group() -> Group<Int> = Group.of("a")

fn name() -> Name<Int> = Name.of("a")

fn topic<T>(text) -> Group<T> = Group.of(text)

fn wrong_service() = Name.register(a(), B.start())

fn wrong_client() = B.get(Name.whereis(a()).unwrap())

fn wrong_publication() = Group.publish(group(), "x")

fn wrong_member(pid :: Pid<String>) = Group.join(group(), pid)

fn wrong_message() = send(Name.whereis(name()).unwrap(), "x")

fn unknown() = println("${Name.of("x")}")

fn partly_unknown() = Group.publish(Group.of("x"), [])

fn unknown_argument() = println("${topic("x")}")

fn iterator() = Group.publish(Group.of("x"), Iter.from([1]))

fn untyped() = Name.register(Name.of("x"), Process.self())

fn main() = ()
