# In `Pid<…>`, a service hides a struct or sum type of the library that has a common name.

service DbValue do
  fn init() = 1

  call Get() :: Int do |n|
    (n, n)
  end
end

service WsMessage do
  fn init() = 2

  call Get() :: Int do |n|
    (n, n)
  end
end

fn total(a :: Pid<DbValue>, b :: Pid<WsMessage>) = DbValue.get(a) + WsMessage.get(b)

fn main() = println("${total(DbValue.start(), WsMessage.start())}")
