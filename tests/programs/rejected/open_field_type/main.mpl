# The importer does not determine the type, and has no errors of its own.
import Bags

fn main() do
  let _ = Bag { label: "a", items: [1], counts: [] }
  let _ = Bag { label: "b", items: ["b"], counts: [] }
  ()
end
