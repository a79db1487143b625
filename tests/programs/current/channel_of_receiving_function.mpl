fn create() = Channel.bounded(1, :drop_oldest).unwrap()

fn receiving_function() do
  Channel.try_send(create(), fn ->
    receive do
      n -> n + 1
    end
  end)
end

fn main() = ()
