# A function value keeps its dictionaries, although the next iteration has other ones.
interface Show do
  fn show(self) -> String
end

impl Show for Int do
  fn show(self) = "int"
end

impl Show for String do
  fn show(self) = "string"
end

fn shown(value) = value.show()

fn swap<A, B>(a :: A, b :: B, n :: Int, done :: List<Iter<String>>) -> List<Iter<String>> do
  if n == 0 do
    done
  else
    swap(b, a, n - 1, done.append(Iter.from([a]).map(shown)))
  end
end

fn nest<T>(value :: T, n :: Int) -> String do
  if n == 0 do
    Json.encode(value)
  else
    nest([value], n - 1)
  end
end

fn main() do
  println("${swap(1, "a", 2, []).map(List.collect)} ${nest(json { a: 1 }, 2)}")
end
