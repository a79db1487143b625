// Reads a JSON array with the messages of each connection, and prints the value after each message.

import { readFileSync } from "node:fs";
import { sockets } from "./fakes.mjs";
import { watch } from "./watch.mjs";

// A patch must not modify an earlier value, and strict mode throws if it tries.
function freeze(value) {
  if (typeof value === "object" && value !== null) Object.values(value).forEach(freeze);
  return Object.freeze(value);
}

for (const messages of JSON.parse(readFileSync(0, "utf8"))) {
  let latest;
  watch("/", (value) => (latest = freeze(value)));
  for (const data of messages) {
    sockets.at(-1).onmessage({ data });
    console.log(JSON.stringify(latest));
  }
}
