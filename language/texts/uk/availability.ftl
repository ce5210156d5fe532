# Site availability.
