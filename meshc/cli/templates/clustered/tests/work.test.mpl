from Work import add

test("add returns the sum") do
  assert_eq(add(), 2)
end
