# Stubs of the steps, for test_flow.py.
from Flow import load, save

pub fn stub_steps(text :: Fun(Int) -> String) do
  Test.stub(load, text)
  Test.stub(save, fn _pk, _words -> () end)
end
