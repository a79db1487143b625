# Two bounds that one associated type resolves must not share an instance of a default method.
interface Echo do
  fn name(self) -> String

  fn echo(self, value) do
    value
  end
end

interface Source do
  type Item
  fn get(self) -> Self.Item
end

impl Echo for Int do
  fn name(self) -> String = "int"
end

impl Source for Bool do
  type Item = (Int, Int)
  fn get(self) -> (Int, Int) = (1, 2)
end

fn one<T>(x :: T) -> String where T: Echo do
  x.echo("a")
end

fn two<T>(x :: T) -> Bool where T: Echo do
  x.echo(true)
end

fn both(s) do
  let (a, b) = Source.get(s)
  "${one(a)} ${two(b)}"
end

fn main() = println(both(true))
