# A function value filters the result of an inlined lookup.
fn first_if(items :: List<Int>, test) = items.at(0).filter(test)

fn find_if(map :: Map<Int, Int>, test) = map.find(1).filter(test)

fn is_even(n :: Int) = n % 2 == 0

fn main() do
  println("${first_if([2], is_even)} ${first_if([1], is_even)} ${first_if([], is_even)}")
  println("${find_if(%{1 => 2}, is_even)} ${find_if(%{}, is_even)}")
end
