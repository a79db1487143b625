interface Named do
  fn name(self)
end

interface Document do
  fn dump(self) -> String do
    Json.encode([self])
  end
end

pub interface Sized do
  fn length(self) -> String
end

pub fn dump(value) = value.dump()

pub fn size(value) = value.length()

pub fn name_of(value) = value.name()

service Total do
  fn init(amounts) = amounts

  call Get() :: String do |amounts|
    (amounts, "${amounts.sum()}")
  end
end

service Log do
  fn init(first) = [first]

  call Dump() :: String do |entries|
    (entries, Json.encode(entries))
  end
end
