# Only the misplaced definitions are reported, and not the code that uses them.
fn prices() do
  module PriceList do
    pub struct Price do
      cents :: Int
    end
  end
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
  println("${PriceList.Price { cents: 0 }.cents} ${Yes} ${length("a")}")
end
