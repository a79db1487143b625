# Vaccination records.
pub struct Dose do
  vaccine :: String
  month :: Int
end deriving(Json)

pub struct Child do
  name :: String
  months :: Int
  phone :: String?
  declined :: List<String>
  doses :: List<Dose>
end deriving(Json)
