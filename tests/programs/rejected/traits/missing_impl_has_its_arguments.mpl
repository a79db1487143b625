struct Oops do
  n :: Int
end
fn wrap<E>(o :: Oops) -> E where E: From<Oops> = E.from(o)
fn main() = println(wrap(Oops { n: 1 }))
