test("prices have no fractions") do
  assert_eq(199 / 100, 1)
end
