# Records that are still being indexed, and the list of erased customers.

records-period-unindexed = the node is still indexing its records, newest first, and has not reached this period; choose a more recent period, or retry in a few minutes
period-unindexed = this period is still being indexed
period-unindexed-remedy = choose a more recent period, or wait until the metric quorumcall_records_unindexed_segments is 0
erasure-cursor-invalid = the cursor of the erasure times is invalid; request the first page again
