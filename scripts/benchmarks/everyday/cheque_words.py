import sys

NAMES = ["zero", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine"]
TEENS = [
    "ten",
    "eleven",
    "twelve",
    "thirteen",
    "fourteen",
    "fifteen",
    "sixteen",
    "seventeen",
    "eighteen",
    "nineteen",
]
TENS = ["twenty", "thirty", "forty", "fifty", "sixty", "seventy", "eighty", "ninety"]


def scaled(n, unit, name):
    count, rest = divmod(n, unit)
    front = f"{spell(count)} {name}"
    if rest == 0:
        return front
    return f"{front} and {spell(rest)}" if rest < 100 else f"{front} {spell(rest)}"


def spell(n):
    if n < 20:
        return NAMES[n] if n < 10 else TEENS[n - 10]
    if n < 100:
        tens = TENS[n // 10 - 2]
        return f"{tens}-{NAMES[n % 10]}" if n % 10 else tens
    if n < 1000:
        return scaled(n, 100, "hundred")
    if n < 1_000_000:
        return scaled(n, 1000, "thousand")
    return scaled(n, 1_000_000, "million")


def counted(n, unit):
    return f"one {unit}" if n == 1 else f"{spell(n)} {unit}s"


def cheque(cents):
    dollars, rest = divmod(cents, 100)
    ending = f"and {counted(rest, 'cent')}" if rest else "only"
    return f"{counted(dollars, 'dollar')} {ending}".capitalize().ljust(110, "*")


def run(size):
    return "\n".join(
        f"No. {1000 + n}: {cheque((n + 1) * 7919 * 613 % 10 ** (4 + n % 6))}" for n in range(size)
    )


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
