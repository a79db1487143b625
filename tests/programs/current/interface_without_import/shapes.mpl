pub interface Sized do
  fn area(self) -> Int
end

pub fn unit() -> Int = 1
