import re
import sys

USERS = ["ada", "ben.k", "cleo", "dan_w", "eva"]
CARD = re.compile(r"\d{4} \d{4} \d{4} (\d{4})")
ADDRESS = re.compile(r"[\w.]+@\w+\.\w+")


def message(n):
    user = USERS[n % 5]
    group = 1000 + n * 7919 % 9000
    match n % 4:
        case 0:
            return f"Customer: please write to {user}{n % 23}@example.org about order {n}."
        case 1:
            return (
                f"Agent: thank you, I am looking into it. This may take up to {n % 9 + 2} minutes."
            )
        case 2:
            return f"Customer: my card is 4539 {group} {1000 + n * 31 % 9000} 6467, is that right?"
        case _:
            return f"Agent: I have sent a copy to {user}@shop.example and closed ticket {group}."


def is_card(number):
    """Luhn's check: every second digit from the right is doubled."""
    total = 0
    for i, char in enumerate(reversed(number.replace(" ", ""))):
        value = int(char) * 2 if i % 2 == 1 else int(char)
        total += value // 10 + value % 10
    return total % 10 == 0


def mask_cards(text):
    return CARD.sub(
        lambda found: f"**** **** **** {found[1]}" if is_card(found[0]) else found[0], text
    )


def hide_addresses(text):
    addresses = dict.fromkeys(ADDRESS.findall(text))
    aliases = {address: f"<person {i}>" for i, address in enumerate(addresses, 1)}
    return ADDRESS.sub(lambda found: aliases[found[0]], text), len(aliases)


def run(size):
    transcript = "\n".join(message(n) for n in range(size))
    text, people = hide_addresses(mask_cards(transcript))
    return f"{text}\n{people} people and {text.count('**** **** ****')} cards hidden"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
