# Settings and values.
