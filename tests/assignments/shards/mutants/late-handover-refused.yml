# A group refuses a handover of an earlier configuration. If the first receipt was lost, the sender waits forever.
file: state-machine.ts
find: |
  configuration > state.configuration.number
replace: |
  configuration !== state.configuration.number
