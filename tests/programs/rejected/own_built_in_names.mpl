# A program's own type is not the built-in type of the same name.
type Never do
  Nope
end

struct Tuple do
  arity :: Int
end

struct List<T> do
  item :: T
end

type Result<T, E> do
  Win(T)
  Loss(E)
end

fn anything() = String.to_upper(Nope)

fn any_tuple() -> Tuple = (1, 2)

fn indexed(list :: List<Int>) = list[0]

fn tried(result :: Result<Int, String>) = Ok(result? + 1)

fn main() = ()
