"""The states that a process can be in when it receives an exit signal."""

# Maps each state to the code that puts a process into it.
STATES = {
    "waiting": "yield from receive(me)",
    "waiting selectively": "yield from select(me, lambda m: False, 60_000)",
    "queued with a message": "yield from receive(me); log.append('not reached'); yield",
    "yielding": "while True: yield me.yield_turn()",
    "sleeping": "yield from me.sleep(60_000)",
    "awaiting a reply": "me.awaiting = object(); yield",
    "in Trio": "yield from me.trio(trio.sleep, 60)",
    "preempted": "forever(me)",
    "preempted in a generator": "while True: me.budget += 1",
    "blocked in non-suspending code": "sorted([2, 1], key=Suspending(lambda me, x: receive(me)))",
    "sleeping in a callback": "sorted([2, 1], key=Suspending(lambda me, x: me.sleep(60_000)))",
    "in Trio from non-suspending code": (
        "sorted([2], key=Suspending(lambda me, x: me.trio(trio.sleep, 60)))"
    ),
    "preempted in a callback": "sorted([2], key=Suspending(lambda me, x: forever(me)))",
}
