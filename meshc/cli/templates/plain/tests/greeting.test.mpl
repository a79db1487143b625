from Greeting import greeting

test("the greeting contains the name") do
  assert_eq(greeting("Ada"), "Hello, Ada!")
end
