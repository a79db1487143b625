"""A simulated SDK of a language model. A reply that starts with `TOOL` requests a tool call."""

import time


def stream(messages):
    last = messages[-1]
    reply = f"TOOL {last.text}" if last.role == "user" else f"Result: {last.text}"
    for word in reply.split():
        yield word + " "


def tool(query):
    time.sleep(600 if "slow" in query else 0)
    return "sunny"
