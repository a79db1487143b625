# Unannotated default methods that call each other in a cycle must not take factorial time to check.
interface Ring do
  fn last(self, n)

  fn step0(self, n) do
    if n == 0 do
      self.last(0)
    else
      self.step1(n - 1)
    end
  end

  fn step1(self, n) do
    if n == 0 do
      self.last(1)
    else
      self.step2(n - 1)
    end
  end

  fn step2(self, n) do
    if n == 0 do
      self.last(2)
    else
      self.step3(n - 1)
    end
  end

  fn step3(self, n) do
    if n == 0 do
      self.last(3)
    else
      self.step4(n - 1)
    end
  end

  fn step4(self, n) do
    if n == 0 do
      self.last(4)
    else
      self.step5(n - 1)
    end
  end

  fn step5(self, n) do
    if n == 0 do
      self.last(5)
    else
      self.step6(n - 1)
    end
  end

  fn step6(self, n) do
    if n == 0 do
      self.last(6)
    else
      self.step7(n - 1)
    end
  end

  fn step7(self, n) do
    if n == 0 do
      self.last(7)
    else
      self.step0(n - 1)
    end
  end
end

struct Box<T> do
  value :: T
end

impl Ring for Int do
  fn last(self, n) = "stopped at ${n}"
end

impl Ring for Box do
  fn last(self, _n) = self.value
end

fn main() do
  println(5.step0(11))
  println("${Box { value: 1 }.step3(20) + 1} ${Box { value: "text" }.step1(2)}")
end
