"""Tuning of the C library's memory allocator."""

# glibc does not adapt its thresholds to a block of 32 MiB or more.
_REUSED_BYTES = 31 << 20


def reuse_large_buffers() -> None:
    """Make glibc reuse freed buffers of up to 31 MiB, which keeps up to 62 MiB for each arena.

    By default, glibc returns the buffers of each large message to the kernel, and the next message
    pays a page fault for every page. Freeing one larger block raises its dynamic thresholds, unless
    the user has set them. The block is never written, and other allocators are not affected.

    Source: `M_MMAP_THRESHOLD` in mallopt(3).
    """
    bytes(_REUSED_BYTES)
