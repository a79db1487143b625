fn missing_colon(y) = Point { x y }

fn object(name) = json { name }

actor waits() do
  receive next do
    n -> n
  end
end
