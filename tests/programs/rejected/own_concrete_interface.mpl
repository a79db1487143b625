# A program's own `Concrete` is not the bound of `Group.of`, which every type satisfies.

interface Concrete do
  fn strength(self) -> Int
end

fn rate<T>(mix :: T) -> Int where T: Concrete = mix.strength()

fn topic<T>(text) -> Group<T> = Group.of(text)

fn main() do
  Group.publish(topic("ratings"), rate(1))
end
