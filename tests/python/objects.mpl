# Operations that call the special methods of Python objects.

@python("items", :here) fn numbers(items :: Python) -> Iter<Int>

struct Box do
  content :: Python
end deriving(Eq, Hash, Debug)

pub fn apply(operation :: String, a :: Python, b :: Python) -> Bool do
  case operation do
    "==" -> a == b
    "contains" -> List.contains([a], b)
    "index_of" -> List.index_of([a], b) == None
    "struct ==" -> Box { content: a } == Box { content: b }
    "Map" -> Map.size(%{a => 1, b => 2}) == 1
    "Map.get" -> Map.get(Map.put(Map.new(), a, 1), b) == 1
    "Set" -> Set.size(Set.from_list([Box { content: a }, Box { content: b }])) == 1
    "uniq" -> List.length(List.uniq([a, b])) == 1
    "frequencies" -> Map.size(List.frequencies([(a, 1), (b, 1)])) == 1
    "hash" -> a.hash() == 1
    "text" -> "${a}" == ""
    "nested text" -> "${[a]}" == ""
    _ -> Iter.count(numbers(a)) == 1
  end
end
