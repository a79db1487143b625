interface Named do
  fn name(self)
end

pub fn name_of(value) = value.name()

service Total do
  fn init(amounts) = amounts

  call Get() do |amounts|
    (amounts, List.sum(amounts))
  end
end

service Log do
  fn init(first) = [first]

  call Dump() :: String do |entries|
    (entries, Json.encode(entries))
  end
end
