@python("words.split") fn split(text :: String) -> Iter<String>

fn words(text :: String) do
  for word in split(text) do
    word
  end
end

test("a machine reads a Python generator") do
  Sim.run(1, fn ->
    Sim.start("a", fn -> Timer.sleep(1000) end)
    assert_eq(Sim.on("a", fn -> words("one two") end), Ok(["one", "two"]))
  end)
end
