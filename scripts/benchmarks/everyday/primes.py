import sys


def is_prime(n):
    if n < 2:
        return False
    divisor = 2
    while divisor * divisor <= n:
        if n % divisor == 0:
            return False
        divisor += 1
    return True


def is_perfect(n):
    return sum(d for d in range(1, n // 2 + 1) if n % d == 0) == n


def run(size):
    primes = [n for n in range(size) if is_prime(n)]
    perfect = [n for n in range(1, size // 20) if is_perfect(n)]
    return f"{len(primes)} primes, the last is {primes[-1]}; perfect: {perfect}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
