"""The code of the machines: builds, their module copies, and functions that move between them."""
