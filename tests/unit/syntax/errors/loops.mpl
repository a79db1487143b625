fn main() do
  for x of xs do x end
  for i = 0 do i end
  for x xs do x end
  loop do 1 end
end
