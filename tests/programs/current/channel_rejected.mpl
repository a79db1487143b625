fn create() = Channel.bounded(1, :drop_oldest).unwrap()

fn one_element_type() do
  let channel = create()
  let _ = Channel.try_send(channel, 1)
  let _ = Channel.try_send(channel, "one")
end

fn hidden_in_a_closure() do
  let put = (fn channel -> fn value -> Channel.try_send(channel, value) end end)(create())
  let _ = put(1)
  let _ = put("one")
end

fn through_a_value() do
  let make = Channel.bounded_bytes
  let channel = make(1, 8, :drop_oldest).unwrap()
  let _ = Channel.try_send(channel, 1)
  let _ = Channel.try_send(channel, "one")
end

fn invariant(channel :: Channel<Json>) -> Channel<String> do
  channel
end

fn iterator() = Channel.try_send(create(), Iter.from([1]))

fn other_node(channel :: Channel<Int>) do
  Node.spawn("a@host", fn -> Channel.depth(channel) end)
end

fn as_json(channel :: Channel<Int>) = Json.encode(channel)

@entity service Holder do
  fn init(_key :: String) -> Channel<Int>? = None

  cast Touch() do |state|
    state
  end
end

fn main() = ()
