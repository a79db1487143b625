# A variant may be called `Channel`.

type Target do
  Channel(String)
  Everyone
end

fn main() do
  for target in [Channel("news"), Everyone] do
    case target do
      Channel(name) -> println(name)
      Everyone -> println("${List.map(["a"], Channel)}")
    end
  end
end
