# Pipeline stages are fused into one loop, unless the fusion would be observable.
fn say(text, value) do
  println("${text} ${value}")
  value
end

fn small(n) = say("small?", n) < 3

fn last_kept(items :: List<Int>) -> Int do
  items.reduce(0, fn kept, item ->
    case item do
      0 when kept < 100 ->
        let same = kept
        same
      _ -> item
    end
  end)
end

fn main() do
  # A list literal with one element.
  println(
    "${[7].filter(fn n -> n > 1 end).map(fn n -> n * 2 end).reduce(1, fn all, n -> all * n end)}"
  )
  # Side effects occur in stage order.
  let printed = [1, 2, 3].filter(small).map(fn n -> say("twice", n) * 2 end)
  println("${printed}")
  # If only one stage prints, the other stages may be interleaved with it.
  println("${(0..5).filter(small).map(fn n -> n * n end)}")
  println("${(1..4).map(fn n -> (n, n * n) end).filter(fn ((_, square)) -> square > 1 end)}")
  let pairs = [[1, 2], [], [3]].flat_map(fn items ->
    items.map(fn item -> (item, items.length()) end)
  end)
  println("${pairs} ${pairs.map(fn ((item, count)) -> item * count end).sum()}")
  let ages = %{"Ada" => 36, "Alan" => 41, "Grace" => 85}
  let old = ages
    |> Map.filter(fn _, age -> age > 40 end)
  println("${old |> Map.keys} ${old |> Map.values} ${old |> Map.to_list}")
  println("${last_kept([3, 0, 5, 0])}")
end
