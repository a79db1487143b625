@cluster() fn a() = 1
@cluster("x") fn b() = 1
@nope fn c() = 1
@cluster struct S do end
pub @cluster fn d() = 1
clustered(work) fn e() = 1
@step @workflow fn both() = 1
@cluster @step pub fn clustered_step() = 1
@step @step fn twice() = 1
@step(3) fn positional() = 1
@step(retries = 3) fn assigned() = 1
pub @workflow fn late() = 1
@workflow @python("os.getcwd") fn foreign() -> String
@python("os.getcwd") @step fn reversed() -> String
@workflow service Flow do end
@step actor worker() do end
fn closure() = List.map([1], @step fn x -> x end)
impl Display for Point do
  @step fn to_string(self) = ""
end
service Counter do
  @workflow fn init() = 0
end
service Store do
  @step call Get() do |n| (n, n) end
end
