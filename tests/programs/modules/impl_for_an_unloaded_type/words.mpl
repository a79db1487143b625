pub struct Word do
  text :: String
end deriving(Debug)
