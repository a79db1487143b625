struct Loop do
  next :: Loop
end

struct Hen do
  age :: Int
  egg :: (Int, Egg)
end

struct Egg do
  hen :: Wrap<Hen>
end

struct Wrap<T> do
  item :: T
end

struct Many<T> do
  items :: List<T>
end

struct Fine do
  next :: Fine?
  many :: Many<Fine>
  later :: Fun() -> Fine
  twice :: Wrap<Wrap<Int>>
end

struct Nest<T> do
  inner :: Nest<(T, T)>
end

fn main() = println("compiled")
