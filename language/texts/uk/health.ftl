# Quorum, load and completeness of results.
