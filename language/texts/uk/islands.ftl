# Island mode and drills.
