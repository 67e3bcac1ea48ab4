"""Polls with answers for which visitors vote."""
