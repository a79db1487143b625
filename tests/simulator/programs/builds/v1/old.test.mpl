test("belongs to the earlier release") do
  assert(false)
end
