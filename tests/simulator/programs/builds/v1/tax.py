def rate() -> int:
    return 16
