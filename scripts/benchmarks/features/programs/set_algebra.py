"""Compare the tags of articles with set operations."""


def run(n: int) -> str:
    tags = [{i * k % 40 for k in range(1, 9)} for i in range(n)]
    wanted = {1, 2, 3, 5, 8, 13, 21, 34}
    scores = [len(own & wanted) * 100 // len(own | wanted) + len(own - wanted) for own in tags]
    return f"{sum(scores)} {sum(own <= wanted for own in tags)}"
