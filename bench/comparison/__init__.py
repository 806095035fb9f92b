"""The modules of bench/rivals."""
