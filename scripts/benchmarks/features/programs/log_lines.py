"""Log messages with fields, and skip those of the debug level."""

import logging

logging.basicConfig(level=logging.INFO, format="%(asctime)s [%(levelname)s] %(message)s")
log = logging.getLogger("orders")


def run(n: int) -> str:
    for i in range(n):
        log.debug("checking order %d", i)
        log.info("order saved id=%d by=%s", i, "ann")
    return str(n)
