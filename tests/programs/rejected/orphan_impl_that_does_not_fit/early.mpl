pub struct Amount<T> do
  value :: T
end

pub struct Cell<T> do
  value :: T
end

pub fn texts() = "${Amount { value: "text" }} ${Cell { value: "text" }}"

pub fn show(value) = "${value}"
