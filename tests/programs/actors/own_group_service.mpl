# A service may be called `Group`, and a method `join`.

struct Name do
  first :: String
end

interface Joiner do
  fn join(self, other :: String) -> String
end

impl Joiner for Name do
  fn join(self, other :: String) -> String = self.first <> other
end

service Group do
  fn init() = 0
  call Members() :: Int do |n|
    (n, n)
  end
end

fn f(p :: Pid<Group>) = Group.members(p)

fn g(n :: Name) = n.first

fn main() do
  println("${f(Group.start())} ${g(Name { first: "a" })} ${Name { first: "a" }.join("b")}")
end
