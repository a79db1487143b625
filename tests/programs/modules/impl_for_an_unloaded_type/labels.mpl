# This module uses no definition of `Words` at run time.
import Words

impl Display for Word do
  fn to_string(self) = "<${self.text}>"
end

pub fn title() = "words"
