service Till do
  cast Clear() do |_cash, _reply|
    0
  end
end

fn main() = Till.clear(Till.start())
