# Version skew: the test removes `Badge` and the lines marked as new to get the old build.
struct Badge do
  label :: String
end

struct Profile do
  name :: String
  language :: String = "en"  # new
  badge :: Badge?  # new
end

fn profile() -> Profile = Profile {
  language: "de",  # new
  badge: Some(Badge { label: "gold" }),  # new
  name: "Ada"
}

service Profiles do
  fn init() -> Int = 0

  call Fetch() :: Profile do |count|
    (count, profile())
  end
end

fn main() do
  let name = List.head(Env.args())
  Node.start("${name}@127.0.0.1:0", "optional fields")
  Global.register(name, Profiles.start())
  println(Node.self())
  let other = IO.read_line().unwrap_or("")
  Node.connect(other)
  println("${Profiles.fetch(Global.whereis(List.head(String.split(other, "@"))))}")
  let _ = IO.read_line()
end
