struct Account do
  balance :: U64
end deriving(Json)

fn sum(a :: U64, b :: U64) = a + b

fn literal() -> U128 = 1

fn mixed(a :: U64, b :: U128) = U64.add(a, b)

fn message(error :: BytesError) = error.message

fn main() = ()
