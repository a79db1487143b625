"""A call that uses memory and CPU time until its worker is killed."""


def hold(size: int) -> bool:
    data = b"x" * size
    print("holding")
    while data:
        pass
    return False
