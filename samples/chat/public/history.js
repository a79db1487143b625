// The part of a room's history that the page shows, without any DOM.

const PAGE_SIZE = 50

/**
 * A list of messages without gaps, newest first. `erased` is the room's count of erased messages
 * when the list was loaded, and `isComplete` means that the list reaches the start of the room.
 */
export const NOTHING = { text: null, erased: null, messages: [], isComplete: false }

/**
 * Returns the messages that contain `text`, from the newest down to at least the id `oldest`.
 *
 * `latest` is the value of the room's watch, and `find(text, before)` fetches a page. The messages
 * of `known`, an earlier result, are reused unless the room has erased some since.
 */
export async function load({ text, oldest, latest, known, find }) {
  const isValid = known.text === text && known.erased === latest.erased
  // A search is expensive, so a new message does not repeat it.
  const first = text === "" ? latest : isValid ? known : await find(text)
  let messages = first.messages
  let isComplete = first.isComplete ?? messages.length < PAGE_SIZE
  while (!isComplete && messages.at(-1).id > oldest) {
    const before = messages.at(-1).id
    if (isValid && known.messages[0]?.id >= before && known.messages.at(-1).id < before) {
      messages = messages.concat(known.messages.filter(({ id }) => id < before))
      isComplete = known.isComplete
    } else {
      const page = await find(text, before)
      messages = messages.concat(page.messages)
      isComplete = page.messages.length < PAGE_SIZE
    }
  }
  return { text, erased: latest.erased, messages, isComplete }
}
