"""Requests a second, beside other servers."""
