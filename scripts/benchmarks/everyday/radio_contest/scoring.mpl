# The rules for scores.
import Contacts

pub fn confirmed(contact :: Contact, logs :: Map<String, List<Contact>>) -> Bool do
  logs
    .get_or(contact.other, [])
    .any(fn reply ->
      reply.other == contact.own
        and reply.band == contact.band
        and Math.abs(reply.minute - contact.minute) <= 3
    end)
end

# A station counts once on each band; the prefixes that were reached multiply the score.
pub fn score(contacts :: List<Contact>) -> Int do
  let worked = Set.from_list(contacts.map(fn c -> (c.other, c.band) end))
  let reached = Set.from_list(contacts.map(fn c -> c.other.slice(0, 2) end))
  worked.size() * reached.size()
end
