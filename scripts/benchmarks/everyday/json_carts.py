import json
import sys
from collections import defaultdict


def event_text(n, users):
    user = f'"user": "u{(n * 31 + n // 7) % users}"'
    sku = f'"sku": "A-{(n * n + n // 3) % 12}"'
    match n % 11:
        case 0:
            return f'{{{user}, "action": "checkout"}}'
        case 3 | 7:
            return f'{{{user}, "action": "remove", {sku}}}'
        case 5:
            return f'{{{user}, "action": "view", {sku}}}'
        case _:
            return f'{{{user}, "action": "add", {sku}, "count": {1 + n % 3}}}'


def replay(events):
    carts = defaultdict(dict)
    for event in events:
        user, action = event["user"], event["action"]
        if action == "add":
            cart = carts[user]
            cart[event["sku"]] = cart.get(event["sku"], 0) + event["count"]
        elif action == "remove":
            carts[user].pop(event["sku"], None)
        elif action == "checkout":
            carts.pop(user, None)
    return carts


def run(size):
    texts = [event_text(n, 2 + size // 10) for n in range(size)]
    events = json.loads("[" + ",\n".join(texts) + "]")
    reminders = [
        {"user": user, "items": cart, "pieces": sum(cart.values())}
        for user, cart in replay(events).items()
        if cart
    ]
    reminders.sort(key=lambda r: (-r["pieces"], r["user"]))
    return json.dumps(reminders, sort_keys=True, separators=(",", ":"))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
