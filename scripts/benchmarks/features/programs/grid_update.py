"""Read and write the cells of a list of lists."""

from math import isqrt


def paint(grid: list[list[int]], row: int, column: int) -> None:
    grid[row][column] += grid[column][row] % 3 + 1


def run(n: int) -> str:
    side = isqrt(n)
    grid = [[0] * side for _ in range(side)]
    for i in range(n):
        paint(grid, i * 7 % side, i * 13 // 5 % side)
    return str(sum(map(sum, grid)))
