fn first(numbers :: List<Int>) = case numbers do
  head :: _ -> head
end

fn inner(numbers :: List<Int>?) = case numbers do
  Some(head :: _) -> head
  None -> 0
end

fn complete(numbers :: List<Int>) = case numbers do
  head :: _ -> head
  _ -> 0
end

fn main() = println("${first([1])} ${inner(None)} ${complete([])}")
