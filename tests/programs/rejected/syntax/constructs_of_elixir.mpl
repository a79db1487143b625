alias Shop.Cart

fn first() do
  with x <- load() do
    1
  end
end

fn second(n) do
  cond do
    n > 1 -> 1
    true -> 2
  end
end

trait Shape do
end
