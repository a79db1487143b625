# Only the misplaced definitions are reported, and not the code that uses them.
module PriceList do
  pub struct Price do
    cents :: Int
  end

  pub fn free() = Price { cents: 0 }
end

fn main() do
  from String import length
  type Answer do
    Yes
  end
  impl Display for Answer do
    fn to_string(self) -> String = "yes"
  end
  fn local() do
    actor idle() do
      ()
    end
    spawn(idle)
  end
  local()
  println("${PriceList.free().cents} ${Yes} ${length("a")}")
end
