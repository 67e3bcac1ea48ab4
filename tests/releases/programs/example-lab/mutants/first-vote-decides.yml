# The coordinator commits after the first yes, without waiting for the other votes.
file: coordinator.ts
find: |
  missing.size === 0
replace: |
  missing.size < participants.length
