pub struct Amount<T> do
  value :: T
end

pub struct Cell<T> do
  value :: T
end

pub fn show(value) = "${value}"
