# The clerk takes a late reply to an earlier operation for the reply to the current one.
file: clerk.ts
remove: |
  || message.sequence !== sequence
