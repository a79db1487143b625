# The fields have swapped their names, and so have two variants.
@stored("Main.Line")
pub struct Item do
  @stored("low") high :: Int
  @stored("high") low :: Int
  @stored("note") comment :: String = "none"
end

@stored("Main.Page")
pub struct Sheet<A> do
  @stored("items") rows :: List<A>
end

@stored("Main.Status")
pub type Phase do
  @stored("Open") Closed(Item)
  @stored("Closed") Open(Item)
  @stored("Void") Nothing
end

@stored("Fees.Fee")
pub struct Toll do
  @stored("cents") amount :: Int
end

@stored("Main.Till")
service Register do
  @stored("Peek") call Look() :: Phase do |n|
    (n, Nothing)
  end
end
