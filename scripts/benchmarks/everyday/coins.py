import sys


def ways(amount, coins, known):
    if amount == 0:
        return 1
    if amount < 0 or not coins:
        return 0
    key = (amount, len(coins))
    if key not in known:
        with_coin = ways(amount - coins[0], coins, known)
        known[key] = with_coin + ways(amount, coins[1:], known)
    return known[key]


def run(size):
    return ways(size, [200, 100, 50, 20, 10, 5, 2, 1], {})


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
