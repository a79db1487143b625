struct Reading<T> do
  value :: T
  previous :: T?
  history :: List<T>
end deriving(Schema)

fn main() = ()
