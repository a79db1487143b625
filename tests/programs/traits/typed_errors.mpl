# The message of a panic formats an error as an interpolation does, or else shows its fields.
struct Doc<T> do
  value :: T
end

impl Display for Doc do
  fn to_string(self) = "doc ${Json.encode(self.value)}"
end

struct Wrapped<T> do
  inner :: T
end

impl Display for Wrapped do
  fn to_string(self) = "wrapped ${self.inner}"
end

struct Scaled<T> do
  value :: T
end

impl Display for Scaled where T: Default do
  fn to_string(self) = "scaled ${self.value == default()}"
end

struct Squared<T> do
  value :: T
end

impl Display for Squared do
  fn to_string(self) = "squared ${self.value * self.value}"
end

fn one() = 1

fn fail<E>(error :: E) -> Result<Int, E> = Err(error)

fn force(result) = result.unwrap()

fn report(action) = println("${Job.await(Job.async(action))}")

actor loader(error) do
  receive do
    _ -> fail(error)?
  end
end

fn main() do
  let doc = Doc { value: json { a: 1 } }
  report(fn -> fail(doc).unwrap() end)
  report(fn -> fail([Wrapped { inner: doc }]).expect("no") end)
  report(fn -> force(fail(doc)) end)
  # No impl applies to these errors.
  report(fn -> force(fail(Doc { value: one })) end)
  report(fn -> force(fail(one)) end)
  report(fn -> force(fail(Scaled { value: :atom })) end)
  report(fn -> force(fail(Squared { value: "a" })) end)
  # A key has no dictionary.
  report(fn -> Map.get(Map.new(), Wrapped { inner: doc }) <> "" end)
  report(fn -> Map.get(Map.new(), Wrapped { inner: 1 }) <> "" end)

  let pid = spawn(loader, doc)
  Process.monitor(pid)
  send(pid, ())
  receive do
    (:down, _, _, reason) -> println(reason)
  end
  fail(doc)
end
