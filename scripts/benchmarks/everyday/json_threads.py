import json
import sys


def thread(number, size):
    children = range(number * 4 + 1, number * 4 + 5)
    replies = ", ".join(thread(child, size) for child in children if child < size)
    votes = (number * 37 + 20) % 53 - 3
    return f'{{"author": "user{number % 97}", "votes": {votes}, "replies": [{replies}]}}'


def moderated(comment):
    replies = [moderated(reply) for reply in comment["replies"] if reply["votes"] >= 0]
    replies.sort(key=lambda reply: (-reply["votes"], reply["author"]))
    return {**comment, "replies": replies}


def count(comment):
    return 1 + sum(count(reply) for reply in comment["replies"])


def depth(comment):
    return 1 + max((depth(reply) for reply in comment["replies"]), default=0)


def run(size):
    original = json.loads(thread(0, size))
    shown = moderated(original)
    text = json.dumps(shown, sort_keys=True, separators=(",", ":"))
    return f"{count(shown)} of {count(original)}, {depth(shown)} deep: {text}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
