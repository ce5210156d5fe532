# Cluster membership.
