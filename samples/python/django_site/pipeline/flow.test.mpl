from Flow import count_words, load, save

test("counts the words") do
  Test.stub(load, fn _pk -> "two words" end)
  Test.stub(save, fn _pk, words -> assert_eq(words, 2) end)
  Sim.run(fn -> assert_eq(Workflow.await(Workflow.start("a", count_words, 1), 60000), Ok(2)) end)
end
